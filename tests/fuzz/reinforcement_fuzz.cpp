#include <cstdint>
#include <string>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/reinforcement/environments/grid_world.hpp"
#include "optimizers/reinforcement/learners/catalogue.hpp"
#include "optimizers/reinforcement/learners/episode_table.hpp"
#include "optimizers/reinforcement/policies/policy_metadata.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::optimizers;

namespace {

std::unique_ptr<environment> small_grid() {
  return std::make_unique<grid_world>(starling::environment::grid{.side = 2, .max_steps = 5});
}

/// Each three bytes are a position and a value with which a saved state is damaged.
void restore_damaged(const starling::strategy::reinforcement& how,
                     std::span<const std::uint8_t> damage) {
  const auto learned = std::make_shared<const policy>(policy_shape_for(how, small_grid()->spec()));
  const auto learner =
      make_reinforcement_learner(how, {learned, small_grid, initial_parameters(*learned, 1)});
  learner->propose({1});
  state saved;
  learner->exchange(saved);
  auto bytes = saved.written();
  for (; damage.size() >= 3; damage = damage.subspan(3)) {
    bytes[(damage[0] * std::size_t{256} + damage[1]) % bytes.size()] = std::byte{damage[2]};
  }
  state restored(bytes);
  learner->exchange(restored);
  if (!restored.broken()) require(learner->propose({2}).parameters.size() == learned->dimension());
}

}  // namespace

/// Any bytes are a policy's metadata, a table of episodes or a learner's state, or are rejected.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace kind = starling::strategy;
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto shape = read_policy_shape(text)) require(policy(*shape).dimension() > 0);
  if (const auto table = column_table::parse(text, {})) {
    if (const auto episodes = read_episodes(*table, "fuzz", small_grid()->spec())) {
      for (const auto& one : *episodes)
        require(one.size() > 0 && one.observations.size() == 4 * one.size());
    }
  }
  restore_damaged(kind::td_lambda{.work = {7}}, {data, size});
  restore_damaged(kind::monte_carlo{.work = {7}}, {data, size});
  restore_damaged(kind::dqn{.gradient_steps = 1, .hidden_layers = {}, .work = {7, 2}},
                  {data, size});
  restore_damaged(
      kind::decision_transformer{.replay_size = 9, .gradient_steps = 1, .width = 2, .work = {7, 2}},
      {data, size});
  return 0;
}
