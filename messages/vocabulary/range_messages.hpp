#pragma once

#include <cstdint>
#include <vector>

#include "messages/types/octets.hpp"
#include "messages/vocabulary/fields.hpp"

// How the root of a star fetches updates range by range: docs/protocols/ranges.md.

namespace starling::messages {

/// `tensor::digest` of one range of an update.
using range_hash = octets<struct range_hash_tag, 32>;

/// A `model_update` with the hashes of its ranges in place of its parameters.
struct range_list {
  round_number round;
  round_number base;
  sample_count samples;
  real score;
  std::uint64_t elements = 0;  ///< Of the whole update; float32.
  std::vector<range_hash> ranges;

  static constexpr auto name = "range_list";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.base, self.samples, self.score, self.elements, self.ranges);
  }
};

/// Asks for `count` ranges of an update, from range `first` on. A count of 0 asks for the whole
/// update as a `model_update`.
struct range_request {
  round_number round;
  std::uint32_t first = 0;
  std::uint32_t count = 0;

  static constexpr auto name = "range_request";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.first, self.count); }
};

/// One range of an update that a `range_list` has announced.
struct update_range {
  round_number round;
  std::uint32_t index = 0;
  tensor values;

  static constexpr auto name = "update_range";
  static constexpr auto fields(auto& self) { return std::tie(self.round, self.index, self.values); }
};

}  // namespace starling::messages
