#include "actors/network/host/wire/letter_filter.hpp"

#include <optional>
#include <variant>

#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "actors/network/host/wire/link_meter.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/blake3.hpp"

namespace starling::actors {

bool letter_filter::contradicts(const messages::letter& what) {
  const auto key = std::visit(
      [&what](const auto& m) -> std::optional<vote_key> {
        if constexpr (requires { m.term.value; })
          return vote_key{m.round.value, m.term.value, what.from.value, what.what.index()};
        else
          return std::nullopt;
      },
      what.what);
  if (!key) return false;
  while (!votes_.empty() && std::get<0>(votes_.begin()->first) + 2 < std::get<0>(*key))
    votes_.erase(votes_.begin());
  const auto bytes = messages::encode(messages::letter{what.from, {}, what.what});
  return bytes && votes_.try_emplace(*key, *bytes).first->second != *bytes;
}

bool letter_filter::repeats(const messages::letter& what, std::uint64_t sent,
                            std::uint64_t arrived_max) {
  constexpr std::size_t letter_bytes_max = bulk_min + 1024;  // chunks are not repeated anyway
  constexpr std::size_t letters_max = 256;
  std::erase_if(under_way_, [&](const auto& one) { return one.second < arrived_max; });
  const auto size = messages::encoded_size(what);
  const auto position = size > link_meter::parcel_min ? sent + size : sent;
  if (position < arrived_max || size > letter_bytes_max) return false;
  const auto bytes = messages::encode(what);
  if (!bytes) return false;
  const auto hash = messages::blake3(*bytes);
  return under_way_.size() < letters_max ? !under_way_.try_emplace(hash, position).second
                                         : under_way_.contains(hash);
}

}  // namespace starling::actors
