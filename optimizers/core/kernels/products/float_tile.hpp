#pragma once

#include "optimizers/core/kernels/products/tile.hpp"

namespace starling::optimizers::kernels {

/// The float32 kernel for the widest vectors of this processor.
tile_kernel float_tile_kernel();

}  // namespace starling::optimizers::kernels
