#include "actors/network/failover/root_message.hpp"

#include <cstring>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/reports/run_result.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"

namespace starling::actors {

std::vector<std::uint8_t> encode_root_message(const root_message& message) {
  std::vector<std::uint8_t> bytes(messages::encoded_size(message));
  static_cast<void>(messages::encode(message, std::as_writable_bytes(std::span(bytes))));
  return bytes;
}

std::optional<root_message> decode_root_message(std::span<const std::uint8_t> bytes) {
  constexpr std::size_t bytes_max = 256;
  if (bytes.size() > bytes_max) return std::nullopt;
  auto message = messages::decode<root_message>(std::as_bytes(bytes));
  if (!message ||
      (!message->parts.empty() && message->parts.size() != std::tuple_size_v<root_parts>))
    return std::nullopt;
  return *std::move(message);
}

root_position position_of(const root_state& state) {
  return {state.term, state.stopped_by ? result_round : state.round};
}

root_parts parts_of(root_state state) {
  root_parts parts{std::exchange(state.model, {}), std::exchange(state.best.model, {}), {}};
  archive rest;
  rest(state);
  const auto bytes = rest.take();
  parts[2] = messages::tensor(bytes.size() / sizeof(float) + 1);
  std::memcpy(parts[2].mutate().data(), bytes.data(), bytes.size());
  return parts;
}

std::optional<root_state> root_state_in(const root_parts& parts) {
  root_state state;
  archive rest(parts[2].bytes());
  rest(state);
  if (rest.failed() || state.stopped_by > static_cast<std::uint8_t>(last_stop_reason))
    return std::nullopt;
  state.model = parts[0];
  state.best.model = parts[1];
  return state;
}

}  // namespace starling::actors
