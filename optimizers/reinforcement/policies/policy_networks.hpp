#pragma once

#include <memory>
#include <span>

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

std::unique_ptr<const layer> make_actor(const policy_shape& shape);
/// Null for a kind that has none.
std::unique_ptr<const layer> make_critic(const policy_shape& shape);

/// Gives a perceptron zero biases and orthogonal weights, which are scaled by √2, and those of the
/// last layer by `output_gain`.
void initialise_orthogonal(const layer& perceptron, double output_gain, std::span<float> parameters,
                           messages::random_source& random);

}  // namespace starling::optimizers
