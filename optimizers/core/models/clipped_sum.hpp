#pragma once

#include <span>

#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// Adds each example's gradient, clipped, to `sum` (d), in the fastest way that the model has.
/// An example whose gradient is not finite adds nothing.
void add_clipped_sum(const model& learned, std::span<const float> parameters, const batch& examples,
                     const clipping& how, std::span<float> sum);

/// The same for any model, with one call of `model::gradient` per example, so that no example can
/// affect another's gradient. The model chooses its own dropout seeds.
///
/// Cost: three passes over d per example, besides the gradients.
void add_clipped_sum_by_example(const model& learned, std::span<const float> parameters,
                                const batch& examples, const clipping& how, std::span<float> sum);

/// Adds one gradient (d), clipped, to `sum` (d).
void add_clipped_gradient(std::span<const float> gradient, const clipping& how,
                          std::span<float> sum);

}  // namespace starling::optimizers
