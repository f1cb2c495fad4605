#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "optimizers/reinforcement/environments/robot_world.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

namespace starling::optimizers {

/// All robots follow the policy for `evaluation_steps`, at least `max_steps`. Every trip that ends
/// in that time is an episode.
policy_score evaluate_fleet(const policy& acting, std::span<const float> parameters,
                            const starling::environment::robots& fleet, std::uint64_t seed);

/// The same with any choice of actions, from the observations of all robots.
using fleet_control = std::function<std::vector<std::uint32_t>(std::span<const float>)>;
policy_score evaluate_fleet(const fleet_control& choose, const starling::environment::robots& fleet,
                            std::uint64_t seed);

/// The first `fleet_replay::steps` of what `evaluate_fleet` simulates.
std::vector<recorded_trip> record_fleet(const policy& acting, std::span<const float> parameters,
                                        const starling::environment::robots& fleet,
                                        std::uint64_t seed);

}  // namespace starling::optimizers
