#pragma once

#include "messages/types/random.hpp"
#include "optimizers/reinforcement/environment.hpp"
#include "optimizers/reinforcement_options.hpp"

namespace starling::optimizers {

/// A walk from the top left cell to the bottom right one. The step onto the goal earns 1, and every
/// other step costs 0.02. A move into the border leaves the agent where it is.
class grid_world final : public environment {
 public:
  explicit grid_world(const starling::environment::grid& options) : options_(options) {}

  [[nodiscard]] environment_spec spec() const override;
  std::vector<float> reset(std::uint64_t seed) override;
  step_result step(const agent_action& action) override;

 private:
  [[nodiscard]] std::vector<float> observe() const;

  starling::environment::grid options_;
  messages::random_source random_{0};
  std::size_t row_ = 0;
  std::size_t column_ = 0;
};

}  // namespace starling::optimizers
