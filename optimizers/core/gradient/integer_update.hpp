#pragma once

#include <cstdint>
#include <vector>

namespace starling::optimizers {

/// An update with shared noise, exactly: parameters = base + unit × values.
///
/// A secure sum must add `values` as they are, modulo 2^32. Rounding, clipping or weighting them
/// first would make the sum depend on a node's rows through more than the sum of all the noise.
struct integer_update {
  std::vector<std::int32_t> values;  ///< Shape: d; the clipped sum on the noise grid, plus noise.
  /// −learning rate × grid / expected batch size. It is public, and the same for all nodes that
  /// declare the same number of rows.
  double unit = 0;
};

}  // namespace starling::optimizers
