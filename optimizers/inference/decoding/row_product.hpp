#pragma once

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

/// y += x w for one row x. It reads w in the order of memory, which is what limits the decoding of
/// one token.
///
/// Shape: x has `w.rows` numbers, y has `w.columns`.
void add_row_product(const float* x, const kernels::matrix& w, float* y);

}  // namespace starling::optimizers
