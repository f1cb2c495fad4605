#pragma once

#include <cstdint>
#include <vector>

#include "messages/vocabulary/fields.hpp"

// How secure aggregation travels between members: docs/protocols/buckets.md.

namespace starling::messages {

/// One packet of a bucket's secure sum. Without `control` it only asks for that of `step`.
struct bucket_packet {
  round_number round;
  std::uint8_t step = 0;  ///< The step, 0 to 4, that a member answers or is asked to answer.
  std::vector<std::uint8_t> control;  ///< Keys, shares, lists or signatures.
  /// A masked update, or empty. Its elements are 32-bit integers: never read them as floats.
  tensor words;

  static constexpr auto name = "bucket_packet";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.step, self.control, self.words);
  }
};

}  // namespace starling::messages
