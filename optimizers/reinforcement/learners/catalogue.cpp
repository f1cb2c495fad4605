#include "optimizers/reinforcement/learners/catalogue.hpp"

#include <utility>

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/reinforcement/learners/decision_transformer.hpp"
#include "optimizers/reinforcement/learners/dqn.hpp"
#include "optimizers/reinforcement/learners/policy_gradient.hpp"
#include "optimizers/reinforcement/learners/rollout.hpp"
#include "optimizers/reinforcement/learners/tabular.hpp"

namespace starling::optimizers {

std::unique_ptr<strategy> make_reinforcement_learner(const starling::strategy::reinforcement& how,
                                                     reinforcement_task task) {
  return std::visit([&task](const auto& one) { return make_policy_learner(one, std::move(task)); },
                    how);
}

std::uint64_t experience_bytes(const starling::strategy::reinforcement& how,
                               const policy& learned) {
  std::size_t stored = 0;  // observations
  std::size_t batch_size = 0;
  std::visit(
      [&](const auto& one) {
        if constexpr (requires { one.work.batch; }) batch_size = one.work.batch;
        if constexpr (requires { one.replay_size; }) stored = 2 * one.replay_size;
        if constexpr (requires { one.epochs; }) stored = one.work.local_steps;
      },
      how);
  const std::size_t step_bytes =
      sizeof(float) * learned.shape().spaces.observations + sizeof(rollout_step);
  const std::size_t example_bytes =
      sizeof(float) * (learned.features() + 2 * learned.actor().kept());
  constexpr std::uint64_t half_range = std::uint64_t{1} << 62U;  // so that the sum cannot overflow
  return std::min(half_range, saturating_product({stored, step_bytes})) +
         std::min(half_range, saturating_product({batch_size, example_bytes}));
}

}  // namespace starling::optimizers
