#include "optimizers/reinforcement/environments/grid_world.hpp"

namespace starling::optimizers {

namespace {

enum class grid_move : unsigned char { up, right, down, left };
constexpr std::size_t grid_moves = 4;
constexpr double grid_step_cost = 0.02;

}  // namespace

environment_spec grid_world::spec() const {
  const std::size_t shortest_path = 2 * (options_.side - 1);
  return {.observations = options_.side * options_.side,
          .discrete_states = true,
          .actions = grid_moves,
          .max_steps = options_.max_steps,
          .target_return = 1 - grid_step_cost * static_cast<double>(shortest_path - 1),
          .action_names = {"up", "right", "down", "left"}};
}

std::vector<float> grid_world::reset(std::uint64_t seed) {
  random_ = messages::random_source(seed);
  row_ = 0;
  column_ = 0;
  return observe();
}

step_result grid_world::step(const agent_action& action) {
  const bool slips = random_.uniform() < options_.slip;
  const auto move = static_cast<grid_move>(slips ? random_.below(grid_moves) : action.index);
  const std::size_t last = options_.side - 1;
  if (move == grid_move::up && row_ > 0) --row_;
  if (move == grid_move::right && column_ < last) ++column_;
  if (move == grid_move::down && row_ < last) ++row_;
  if (move == grid_move::left && column_ > 0) --column_;
  const bool arrived = row_ == last && column_ == last;
  return {.observation = observe(),
          .reward = arrived ? 1 : -grid_step_cost,
          .terminated = arrived,
          .success = arrived};
}

std::vector<float> grid_world::observe() const {
  return one_hot(row_ * options_.side + column_, options_.side * options_.side);
}

}  // namespace starling::optimizers
