#pragma once

#include <optional>

#include "optimizers/core/kernels/products/tile.hpp"

namespace starling::optimizers::kernels {

/// The kernel that uses `vdpbf16ps`; none if the processor lacks AVX-512 BF16.
std::optional<tile_kernel> native_bf16_kernel();

/// The same source with that instruction written out in plain C++. The instruction also flushes
/// subnormal numbers to zero, which this does not.
tile_kernel portable_bf16_kernel();

}  // namespace starling::optimizers::kernels
