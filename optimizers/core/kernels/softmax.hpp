#pragma once

#include <cstddef>
#include <span>

// The passes of a softmax over many classes. Each has the bits of the plain loop that it names.

namespace starling::optimizers::kernels {

/// The index that `std::max_element` finds. Requires at least one number.
std::size_t index_of_largest(std::span<const float> x);

/// x = std::exp(x - largest), one after the other; returns their sum. Requires x ≤ largest or NaN.
float exponentiate(std::span<float> x, float largest);

/// x = x × first × second / divisor, from left to right.
void rescale(std::span<float> x, float first, float second, float divisor);

}  // namespace starling::optimizers::kernels
