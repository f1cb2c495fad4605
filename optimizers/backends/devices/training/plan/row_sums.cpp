#include "optimizers/backends/devices/training/plan/row_sums.hpp"

#include <algorithm>
#include <bit>

namespace starling::optimizers::devices {

kernel_call call_for(const row_sum& sum, std::size_t examples) {
  // The more rows there are, the more threads of a block share a column.
  const std::size_t rows = parts_of(examples * sum.places, sum.joined);
  const std::size_t lanes = std::clamp<std::size_t>(1'024 / std::bit_ceil(rows), 2, 32);
  const bool is_aligned = sum.from.offset % 4 == 0 && sum.stride % 4 == 0 && sum.columns % 4 == 0;
  return {.file = "row_sums.cl",
          .entry = "add_rows",
          .constants = {{"COLUMNS", sum.columns},
                        {"STRIDE", sum.stride},
                        {"PLACES", sum.places},
                        {"JOINED", sum.joined},
                        {"WRITTEN", sum.columns + sum.zeros},
                        {"LANES", lanes},
                        {"ALIGNED", is_aligned}},
          .blocks = parts_of(sum.columns + sum.zeros, 4 * lanes),
          .arguments = {sum.from, sum.to}};
}

}  // namespace starling::optimizers::devices
