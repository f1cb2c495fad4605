#pragma once

#include <vector>

#include "optimizers/reinforcement/environment.hpp"
#include "optimizers/reinforcement/environments/robot_world.hpp"

namespace starling::optimizers {

/// The robots' world as an environment. An episode is one trip of robot 0 among the others.
class robot_trips final : public shared_environment {
 public:
  explicit robot_trips(const starling::environment::robots& options);

  [[nodiscard]] environment_spec spec() const override;
  std::vector<float> reset(std::uint64_t seed) override;
  step_result step(const agent_action& action) override;
  [[nodiscard]] std::vector<float> observe_others() const override;
  void command_others(std::span<const std::uint32_t> actions) override;

 private:
  starling::environment::robots options_;
  robot::world world_;
  std::vector<std::uint32_t> actions_;  ///< Of all robots, for the next step.
};

}  // namespace starling::optimizers
