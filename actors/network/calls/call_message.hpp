#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "messages/vocabulary/call_messages.hpp"

namespace starling::actors {

/// Immutable bytes and whatever keeps them alive. Copying a payload does not copy the bytes.
struct payload {
  std::shared_ptr<const void> owner{};
  std::span<const std::byte> bytes{};

  /// Takes over a vector or a string.
  template <class Container>
  static payload of(Container content) {
    const auto owner = std::make_shared<const Container>(std::move(content));
    return {owner, std::as_bytes(std::span(*owner))};
  }

  [[nodiscard]] std::size_t size() const { return bytes.size(); }
  [[nodiscard]] std::string_view text() const {
    return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  }
};

/// Bytes of a request, a reply or initial parameters: room for a model of 1 GiB and as much again.
inline constexpr std::size_t payload_max = std::size_t{2} << 30U;
/// Bytes of any other message.
inline constexpr std::size_t control_payload_max = std::size_t{64} << 10U;

/// A whole message of a call stream.
struct call_message {
  messages::call_kind kind = messages::call_kind::request;
  std::uint64_t id = 0;
  std::uint32_t node = 0;
  payload content{};
};

/// The answer to a request that has no reply. A long reason is cut.
inline call_message failure_of(std::uint64_t id, std::uint32_t node, std::string_view reason) {
  return {messages::call_kind::failure, id, node,
          payload::of(std::string(reason.substr(0, control_payload_max)))};
}

}  // namespace starling::actors
