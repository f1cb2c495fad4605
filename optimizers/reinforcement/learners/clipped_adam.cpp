#include "optimizers/reinforcement/learners/clipped_adam.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

// The epsilon is that of Stable-Baselines3's actor-critic policies.
clipped_adam::clipped_adam(const options& how, std::size_t dimension)
    : rule_(starling::strategy::adam{.learning_rate = how.learning_rate, .epsilon = 1e-5F}),
      norm_max_(how.norm_max),
      gradient_(dimension) {}

void clipped_adam::step(std::span<float> parameters) {
  const float norm = std::sqrt(kernels::sum_of_squares(gradient_.data(), gradient_.size()));
  if (norm_max_ > 0 && norm > norm_max_) {
    const float factor = norm_max_ / norm;
    for (float& slope : gradient_) slope *= factor;
  }
  rule_.apply(parameters, gradient_);
  std::ranges::fill(gradient_, 0.0F);
}

}  // namespace starling::optimizers
