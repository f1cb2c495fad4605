#pragma once

#include "optimizers/core/kernels/matrix_product.hpp"
#include "optimizers/core/kernels/products/tile.hpp"

namespace starling::optimizers::kernels {

/// Computes `what`, whose scale must be 1 and whose depth at least 1. Unless it adds, each row of
/// the result starts as `bias` (null: zeros).
///
/// Memory: 0.3 MiB of the calling thread, whatever the shape.
/// Paper:  Goto and van de Geijn, "Anatomy of high-performance matrix multiplication", 2008.
void multiply_blocked(const tile_kernel& kernel, const matrix_product& what, const float* bias);

}  // namespace starling::optimizers::kernels
