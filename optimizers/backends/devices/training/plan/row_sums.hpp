#pragma once

#include <cstddef>

#include "optimizers/backends/devices/training/plan/plan_builder.hpp"

namespace starling::optimizers::devices {

/// The sum of the rows that a pass's examples have written.
struct row_sum {
  place from;
  place to;
  std::size_t columns = 0;
  std::size_t stride = 0;
  std::size_t places = 1;  ///< Of one example.
  std::size_t joined = 1;  ///< So many places have one row.
  std::size_t zeros = 0;   ///< They are written after the sums.
};

/// `examples`: the most in one pass.
[[nodiscard]] kernel_call call_for(const row_sum& sum, std::size_t examples);

}  // namespace starling::optimizers::devices
