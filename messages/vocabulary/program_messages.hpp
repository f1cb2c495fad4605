#pragma once

#include <cstdint>

#include "messages/vocabulary/fields.hpp"

// How the parts of a federated program reach each other: docs/protocols/programs.md.

namespace starling::messages {

/// One item of the ordered stream from one part of a program to another.
struct program_packet {
  round_number round;              ///< The sender's current round.
  std::uint64_t sequence = 0;      ///< Counts from 1. 0: the packet is outside the stream.
  std::uint64_t acknowledged = 0;  ///< The sender has all items of the reverse stream up to this.
  shared_bytes payload;            ///< Empty in a bare acknowledgement.

  static constexpr auto name = "program_packet";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.sequence, self.acknowledged, self.payload);
  }
};

}  // namespace starling::messages
