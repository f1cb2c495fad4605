#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

/// Means over the episodes that a policy played with its greedy actions.
struct policy_score {
  double mean_return = 0;
  double episode_length = 0;
  std::optional<double> success_rate{};    ///< None where the environment defines no success.
  std::optional<double> collision_rate{};  ///< Only of a fleet, as are the arrivals, a total.
  std::optional<double> arrivals{};
  std::optional<double> standard_error{};  ///< Of `mean_return`; none after a single episode.

  /// The loss is the negative return, and the accuracy is the success rate or NaN.
  [[nodiscard]] evaluation as_evaluation() const;
  [[nodiscard]] std::map<std::string, double> as_metrics() const;
};

/// Of the mean of these returns.
std::optional<double> standard_error_of(std::span<const double> returns);

struct episode_draw {
  std::size_t episodes = 20;
  std::uint64_t seed = 0;
  std::size_t max_steps = 0;  ///< 0: the environment's limit.
};

/// Plays in a new environment. Throws: what `episode_runner` throws.
policy_score evaluate_policy(const policy& acting, std::span<const float> parameters,
                             const environment_factory& make, const episode_draw& draw);

}  // namespace starling::optimizers
