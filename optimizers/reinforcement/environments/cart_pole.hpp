#pragma once

#include <array>

#include "optimizers/reinforcement/environment.hpp"
#include "optimizers/reinforcement_options.hpp"

namespace starling::optimizers {

/// A pole to balance on a cart, with the constants and the Euler steps of Gymnasium's CartPole-v1.
/// An episode succeeds if the pole still stands at the step limit.
///
/// Paper: Barto, Sutton and Anderson, "Neuronlike adaptive elements that can solve difficult
///        learning control problems", 1983.
class cart_pole final : public environment {
 public:
  /// The cart's position and velocity, and the pole's angle and angular velocity, in SI units.
  using coordinates = std::array<double, 4>;

  explicit cart_pole(const starling::environment::cart_pole& options) : options_(options) {}

  [[nodiscard]] environment_spec spec() const override;
  std::vector<float> reset(std::uint64_t seed) override;
  std::vector<float> reset_to(const coordinates& start);
  step_result step(const agent_action& action) override;

 private:
  [[nodiscard]] std::vector<float> observe() const { return {now_.begin(), now_.end()}; }

  starling::environment::cart_pole options_;
  coordinates now_{};
};

}  // namespace starling::optimizers
