#include "optimizers/datasets/typed/table_notice.hpp"

#include <map>

// Unless GCC inlines the `new` of msgpack's zones, it does not see that their `delete` matches.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmismatched-new-delete"
#include <msgpack.hpp>
#pragma GCC diagnostic pop

#include "messages/assertion.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"

namespace starling::optimizers {

std::vector<std::uint8_t> table_notice(const table_schema* by_names, const table_profile* profile) {
  constexpr std::uint8_t empty_map = 0x80, full_map = 0x8f;
  auto notice = by_names != nullptr ? to_msgpack(*by_names) : std::vector{empty_map};
  if (profile == nullptr) return notice;
  STARLING_ASSERT(notice.front() < full_map, "the first byte counts the keys of a small map");
  ++notice.front();
  msgpack::sbuffer entry;
  msgpack::packer(entry).pack("profile").pack(encode_profile(*profile));
  notice.insert(notice.end(), entry.data(), entry.data() + entry.size());
  return notice;
}

messages::result<notice_parts, std::string> parts_of_notice(
    std::span<const std::uint8_t> notice) try {
  constexpr std::size_t keys_max = 64, depth_max = 8;
  const msgpack::unpack_limit limit(inputs_told_max + 1, keys_max, notice.size(), notice.size(), 0,
                                    depth_max);
  const auto whole = msgpack::unpack(reinterpret_cast<const char*>(notice.data()), notice.size(),
                                     nullptr, nullptr, limit);
  const auto map = whole.get().as<std::map<std::string, msgpack::object>>();
  notice_parts out{.has_names = map.contains("inputs") || !map.contains("profile")};
  if (!map.contains("profile")) return out;
  auto profile = decode_profile(map.at("profile").as<std::vector<std::uint8_t>>());
  if (!profile) return messages::failure{profile.error()};
  out.profile = *std::move(profile);
  return out;
} catch (const std::exception& error) {  // of msgpack-c
  return messages::failure{"no schema in msgpack: " + std::string(error.what())};
}

}  // namespace starling::optimizers
