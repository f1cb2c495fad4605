#include "optimizers/reinforcement/environments/robot_trips.hpp"

#include <algorithm>
#include <string>

namespace starling::optimizers {

robot_trips::robot_trips(const starling::environment::robots& options)
    : options_(options), world_(options, 0), actions_(options.count) {}

environment_spec robot_trips::spec() const {
  environment_spec made{.observations = robot::observations,
                        .actions = robot::actions,
                        .max_steps = options_.max_steps};
  auto& inputs = made.observation_names;
  for (std::size_t k = 0; k < robot::sectors; ++k) inputs.push_back("sector_" + std::to_string(k));
  inputs.insert(inputs.end(), {"goal_cosine", "goal_sine", "goal_distance"});
  made.action_names = {"turn_right", "stop",       "turn_left", "slow_right", "slow",
                       "slow_left",  "fast_right", "fast",      "fast_left"};
  return made;
}

std::vector<float> robot_trips::reset(std::uint64_t seed) {
  world_ = robot::world(options_, seed);
  return world_.observe_from(0, 1);
}

step_result robot_trips::step(const agent_action& action) {
  actions_.front() = static_cast<std::uint32_t>(action.index);
  world_.step(actions_);
  for (std::size_t i = 1; i < options_.count; ++i) world_.begin_next_trip(i);
  const robot::body& self = world_.robots().front();
  const bool arrived = self.state == robot::trip_state::arrived;
  return {.observation = world_.observe_from(0, 1),
          .reward = self.reward,
          .terminated = arrived || self.state == robot::trip_state::collided,
          .truncated = self.state == robot::trip_state::timed_out,
          .success = arrived};
}

std::vector<float> robot_trips::observe_others() const {
  return world_.observe_from(1, options_.count - 1);
}

void robot_trips::command_others(std::span<const std::uint32_t> actions) {
  std::ranges::copy(actions, actions_.begin() + 1);
}

}  // namespace starling::optimizers
