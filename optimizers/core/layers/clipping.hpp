#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace starling::optimizers {

/// Consecutive parameters.
struct parameter_range {
  std::size_t offset = 0;
  std::size_t size = 0;
};

/// How the gradients of a batch's examples are clipped before they are summed.
struct clipping {
  double norm = 1;  ///< The largest L2 norm of one example's gradient, over all layers together.
  /// Shape: examples; the seed of each example's dropout masks.
  std::span<const std::uint64_t> seeds{};
  /// Whole blocks, in order; the others count for neither the norm nor the sum. Empty: all blocks.
  std::span<const parameter_range> trainable{};
};

}  // namespace starling::optimizers
