#pragma once

#include <cstddef>
#include <vector>

#include "messages/types/device_arithmetic.hpp"

namespace starling::aggregation::kernels {

/// A kernel that sums over columns states its order, so that a device can follow it.
using messages::sum_order;

/// Cuts `items` into runs of `length`; the last holds the remainder.
inline std::vector<std::size_t> runs_of(std::size_t length, std::size_t items) {
  std::vector<std::size_t> cuts;
  for (std::size_t first = 0; first < items; first += length) cuts.push_back(first);
  cuts.push_back(items);
  return cuts;
}

/// Cuts `items` into `parts` that differ by one item at most.
inline std::vector<std::size_t> equal_parts(std::size_t parts, std::size_t items) {
  std::vector<std::size_t> cuts;
  for (std::size_t part = 0; part <= parts; ++part) cuts.push_back(part * items / parts);
  return cuts;
}

}  // namespace starling::aggregation::kernels
