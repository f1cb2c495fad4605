#pragma once

#include <cstdint>

#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

inline constexpr std::uint64_t threads_max = 256;  ///< Of a block.

/// The size of a matrix as it lies in memory.
struct stored_shape {
  std::uint32_t rows = 0;
  std::uint32_t columns = 0;
};
[[nodiscard]] stored_shape stored_a(const library_product& product);
[[nodiscard]] stored_shape stored_b(const library_product& product);

/// Asserts the limits of device.hpp, which are CUDA's, so that no driver accepts more than another.
void assert_valid(const launch& what);

/// Whether it has no result to write.
[[nodiscard]] bool is_empty(const launch& what);

}  // namespace starling::optimizers::devices
