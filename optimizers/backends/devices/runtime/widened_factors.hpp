#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/backends/devices/runtime/device.hpp"

// A library without bfloat16 multiplies float32 copies of such factors, which are exact.

namespace starling::optimizers::devices {

/// The scratch memory that the copies need; 0 if no product has bfloat16.
[[nodiscard]] std::uint64_t widened_bytes(std::span<const launch> launches);

/// The same work, in which each such product follows the kernels that copy its factors.
[[nodiscard]] std::vector<launch> with_widened_factors(std::span<const launch> launches,
                                                       address scratch);

}  // namespace starling::optimizers::devices
