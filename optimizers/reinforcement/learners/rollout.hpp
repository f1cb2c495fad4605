#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

struct rollout_step {
  std::size_t action = 0;
  float log_probability = 0;  ///< Of the action, when it was taken.
  float reward = 0;
  float value = 0;  ///< The critic's, of the observation that was acted on.
  /// At the last step of an episode or of the rollout: the value of what follows.
  std::optional<float> final_value{};
  float advantage = 0;
};

/// Consecutive steps under one set of parameters.
struct rollout {
  std::vector<rollout_step> steps;
  std::vector<float> observations;  ///< Shape: steps × observations.
  std::vector<float> actions;       ///< Shape: steps × outputs; continuous ones, before clipping.
  std::vector<std::uint8_t> masks{};  ///< Shape: steps × outputs; or empty.
};

/// Sets each step's advantage.
/// Paper: Schulman et al., "High-Dimensional Continuous Control Using Generalized Advantage
///        Estimation", ICLR 2016.
void estimate_advantages(std::span<rollout_step> steps, float discount, float lambda);

/// The log density of an action under independent normal distributions, up to a constant.
float gaussian_log_density(std::span<const float> action, std::span<const float> means,
                           std::span<const float> log_deviations);

struct surrogate_options {
  float clip_range = 0;  ///< Of the ratio of probabilities; infinite for plain policy gradients.
  float entropy = 0;
  float value_weight = 0;
  bool normalise_advantages = false;  ///< To mean 0 and deviation 1 in the batch.
};

/// Adds the gradient of PPO's loss, the mean over the `chosen` steps of
/// −min(r A, clip(r) A) − entropy · H + value_weight · (V − return)².
void add_surrogate_gradient(const policy& learned, std::span<const float> parameters,
                            const rollout& played, std::span<const std::uint32_t> chosen,
                            const surrogate_options& how, std::span<float> gradient);

}  // namespace starling::optimizers
