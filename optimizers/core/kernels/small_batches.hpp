#pragma once

#include "optimizers/core/kernels/blas.hpp"

// The products of a dense layer for a few examples, where BLAS would spend much of its time on
// rearranging the weights. Shapes: as in blas.hpp.

namespace starling::optimizers::kernels {

inline constexpr std::size_t small_batch_max = 64;

/// y += x wᵀ.
void add_small_outputs(const dense_shape& shape, const float* x, const float* w, float* y);

/// to = from + scale dᵀ x; `from` may be `to`, or null for zeros. Deltas of 0, about half of those
/// behind a ReLU, cost nothing. Requires at most `small_batch_max` examples.
void add_small_gradient(const dense_shape& shape, float scale, const float* d, const float* x,
                        const float* from, float* to);

}  // namespace starling::optimizers::kernels
