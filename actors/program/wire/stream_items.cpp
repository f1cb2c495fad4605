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

}  // namespace

std::vector<std::byte> encode_item(const stream_item& item) {
  return encoded_or_empty(item);
}

std::vector<std::byte> encode_item(const stop_notice& notice) {
  return encoded_or_empty(notice);
}

std::vector<std::byte> encode_item(const saved_part& saved) {
  return encoded_or_empty(saved);
}

std::optional<stream_item> decode_item(std::span<const std::byte> bytes) {
  return decoded_or_none<stream_item>(bytes, {item_bytes_max, masked_sites_max});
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
