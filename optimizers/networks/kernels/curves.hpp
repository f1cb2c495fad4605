#pragma once

#include <cstddef>

namespace starling::optimizers::kernels {

/// y = x Φ(x), as a hyperbolic tangent has it.
/// Paper: Hendrycks and Gimpel, "Gaussian error linear units", 2016.
void gelu(const float* x, std::size_t size, float* y);
/// to = deltas times the derivative of the same at x.
void gelu_back(const float* x, const float* deltas, std::size_t size, float* to);

/// y = x / (1 + exp(-x)).
/// Paper: Elfwing, Uchibe and Doya, "Sigmoid-weighted linear units", 2017.
void silu(const float* x, std::size_t size, float* y);
/// to = deltas times the derivative of the same at x.
void silu_back(const float* x, const float* deltas, std::size_t size, float* to);

/// y = tanh(x), within 5e-7. `y` may be `x`.
void tanh_forward(const float* x, std::size_t size, float* y);
/// to = deltas (1 − y²), from the outputs `y`. `to` may be `deltas`.
void tanh_backward(const float* y, const float* deltas, std::size_t size, float* to);

float sum_of_squares(const float* x, std::size_t size);

/// Each row i of side × side numbers times `scale` becomes the softmax of its first i + 1; the
/// others become 0.
void causal_softmax(float* rows, std::size_t side, float scale);
/// deltas by the softmax become deltas by what it was made of. Above the diagonal they may be
/// anything, and become 0.
void causal_softmax_back(const float* rows, std::size_t side, float scale, float* deltas);

/// Each row gets mean 0 and deviation 1, then each column its scale and shift.
/// `kept`: two numbers for each row, its mean and one over its deviation.
void normalise_rows(const float* x, std::size_t rows, std::size_t columns, const float* scale,
                    const float* shift, float* kept, float* y);
/// gradient: columns scales, then as many shifts; it is added to. `to` may be null.
void normalise_rows_back(const float* x, std::size_t rows, std::size_t columns, const float* scale,
                         const float* kept, const float* deltas, float* gradient, float* to);

}  // namespace starling::optimizers::kernels
