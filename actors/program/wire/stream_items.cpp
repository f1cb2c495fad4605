#include "actors/program/wire/stream_items.hpp"

#include <limits>

#include "actors/program/wire/packet_stream.hpp"
#include "messages/codec/decode.hpp"

namespace starling::programs {

namespace {

template <class T>
std::vector<std::byte> encoded_or_empty(const T& value) {
  auto bytes = messages::encode(value);
  return bytes ? *std::move(bytes) : std::vector<std::byte>();
}

template <class T>
std::optional<T> decoded_or_none(std::span<const std::byte> bytes,
                                 const messages::codec_limits& limits) {
  auto value = messages::decode<T>(bytes, limits);
  if (!value) return std::nullopt;
  return *std::move(value);
}

/// `ready` or `begin` with its optional field.
struct item_with_reader {
  std::vector<cut_id> cuts{};
  std::vector<signed_mask_key> keys{};
  std::uint8_t reader = 0;

  [[maybe_unused]] static constexpr auto name = "with_reader";
  static constexpr auto fields(auto& self) { return std::tie(self.cuts, self.keys, self.reader); }
};
using numbered_item_with_reader = std::pair<std::uint64_t, item_with_reader>;

/// `ready` with both of its optional fields.
struct ready_with_slots {
  std::vector<cut_id> cuts{};
  std::vector<signed_mask_key> keys{};
  std::uint8_t reader = 0;
  std::vector<std::string> empty_slots{};

  [[maybe_unused]] static constexpr auto name = "with_slots";
  static constexpr auto fields(auto& self) {
    return std::tie(self.cuts, self.keys, self.reader, self.empty_slots);
  }
};
using numbered_ready_with_slots = std::pair<std::uint64_t, ready_with_slots>;

}  // namespace

std::vector<std::byte> encode_item(const stream_item& item) {
  if (const auto* one = std::get_if<ready_item>(&item); one != nullptr && !one->empty_slots.empty())
    return encoded_or_empty(numbered_ready_with_slots{
        item.index(),
        {one->cuts, one->keys, static_cast<std::uint8_t>(one->reader), one->empty_slots}});
  return std::visit(
      [&item](const auto& one) {
        if constexpr (requires { one.reader; }) {
          if (one.reader != reader_version::unspecified)
            return encoded_or_empty(numbered_item_with_reader{
                item.index(), {one.cuts, one.keys, static_cast<std::uint8_t>(one.reader)}});
        }
        return encoded_or_empty(item);
      },
      item);
}

std::vector<std::byte> encode_item(const stop_notice& notice) {
  return encoded_or_empty(notice);
}

std::vector<std::byte> encode_item(const saved_part& saved) {
  return encoded_or_empty(saved);
}

std::optional<stream_item> decode_item(std::span<const std::byte> bytes) {
  const messages::codec_limits limits{item_bytes_max, masked_sites_max};
  auto item = decoded_or_none<stream_item>(bytes, limits);
  if (!item) return item;
  const auto reader = [&] {
    const auto longer = decoded_or_none<numbered_item_with_reader>(bytes, limits);
    const auto told = longer ? reader_version{longer->second.reader} : reader_version::unspecified;
    return told <= reader_version::v3 ? told : reader_version::unspecified;
  };
  if (auto* ready = std::get_if<ready_item>(&*item)) {
    ready->reader = reader();
    if (auto longer = decoded_or_none<numbered_ready_with_slots>(bytes, limits))
      ready->empty_slots = std::move(longer->second.empty_slots);
  }
  if (auto* begin = std::get_if<begin_item>(&*item)) begin->reader = reader();
  return item;
}

std::optional<stop_notice> decode_stop(std::span<const std::byte> bytes) {
  return decoded_or_none<stop_notice>(bytes, {2 * stop_reason_bytes_max, stop_reason_bytes_max});
}

std::optional<saved_part> decode_saved_part(std::span<const std::byte> bytes) {
  auto saved = decoded_or_none<saved_part>(bytes, {std::numeric_limits<std::size_t>::max(), 2});
  if (!saved || saved->version != program_protocol_version || saved->cuts.empty()) {
    return std::nullopt;
  }
  return saved;
}

}  // namespace starling::programs
