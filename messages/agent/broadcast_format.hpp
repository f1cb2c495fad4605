#pragma once

#include "messages/agent/agent_address.hpp"

// A model that is sent once to all agents of a modem. See docs/protocols/radio.md.

namespace starling::messages {

/// The agents of one modem. Each of them has the key, so it hides a broadcast and proves nothing.
struct agent_group {
  agent_address address{};
  agent_key key{};
};

inline constexpr std::size_t broadcast_chunks_max = 1024;

/// Follows the group's address. All chunks of a broadcast have the same size.
struct [[gnu::packed]] chunk_head {
  std::uint8_t number;  ///< Of the broadcast, modulo 256.
  std::uint16_t index;
};

/// The start of the decrypted chunks. The change follows, and then zeros.
struct [[gnu::packed]] broadcast_head {
  std::uint32_t checksum;  ///< Of the resulting model.
  std::uint16_t change_bytes;
  std::uint8_t from_zeros;  ///< 1: the change is the model itself.
};

}  // namespace starling::messages
