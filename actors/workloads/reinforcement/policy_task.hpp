#pragma once

#include <memory>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::actors {

/// A learner, an environment that it can work in, and the policy for both.
struct policy_task {
  strategy::reinforcement learner;
  optimizers::environment_factory make_environment;
  std::shared_ptr<const optimizers::policy> learned;

  /// An upper bound for each node's experience, gradient, moments and target network.
  [[nodiscard]] std::uint64_t bytes_per_node() const;
};

/// The options must name a reinforcement learner. Throws: invalid_swarm.
policy_task policy_task_of(const swarm_options& options, const plug_ins& own);

}  // namespace starling::actors
