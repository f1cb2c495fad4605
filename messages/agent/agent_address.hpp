#pragma once

#include <cstring>

#include <sodium/crypto_core_hchacha20.h>

#include "messages/agent/agent_session.hpp"

namespace starling::messages {

/// The first four bytes of a packet on a shared channel. It is no secret, and proves nothing.
struct agent_address {
  std::uint32_t value = 0;  ///< Even in a packet of the gateway, and odd in the answer.

  /// From any four bytes.
  static agent_address downlink(const unsigned char* bytes) {
    agent_address address;
    std::memcpy(&address.value, bytes, sizeof address.value);
    return {address.value & ~1U};
  }
  /// It differs between swarms because their keys do, so nobody has to assign it.
  static agent_address of_agent(const agent_key& link_key) {
    constexpr agent_nonce purpose{"starling packet"};
    agent_key derived;
    crypto_core_hchacha20(derived.data(), purpose.data(), link_key.data(), nullptr);
    return downlink(derived.data());
  }
  /// `packet` has at least four bytes.
  static agent_address of_packet(std::span<const std::byte> packet) {
    agent_address address;
    std::memcpy(&address.value, packet.data(), sizeof address.value);
    return address;
  }

  [[nodiscard]] constexpr agent_address uplink() const { return {value | 1U}; }
  constexpr bool operator==(const agent_address&) const = default;
};

}  // namespace starling::messages
