#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::optimizers {

/// The steps of one episode with discrete actions.
struct trajectory {
  /// Shape: steps × observations; one step more while an action is being chosen.
  std::vector<float> observations;
  std::vector<std::uint32_t> actions;
  std::vector<double> earned;  ///< The sum of the rewards up to and including each step.

  [[nodiscard]] std::size_t size() const { return actions.size(); }
  [[nodiscard]] double total_return() const { return earned.empty() ? 0 : earned.back(); }
  void add_observation(std::span<const float> seen);
  void add_action(std::size_t action, double reward);
  void exchange(state& s, const environment_spec& spaces);
};

/// Appends a transformer's input: the steps up to `last` of an episode whose return is to be
/// `wanted`. Steps before the episode's first are zeros.
void append_context(const policy_shape& shape, const trajectory& episode, std::size_t last,
                    double wanted, std::vector<float>& inputs);

}  // namespace starling::optimizers
