#include "actors/workloads/reinforcement/policy_task.hpp"

#include <string>
#include <utility>

#include "optimizers/reinforcement/environments/cart_pole.hpp"
#include "optimizers/reinforcement/environments/grid_world.hpp"
#include "optimizers/reinforcement/environments/robot_trips.hpp"
#include "optimizers/reinforcement/learners/catalogue.hpp"

namespace starling::actors {

namespace {

void check_fleet(const environment::robots& fleet) {
  if (const auto most = optimizers::robot::capacity(fleet.arena); fleet.count > most) {
    throw invalid_swarm("environment.count", "this arena has room for at most " +
                                                 std::to_string(most) +
                                                 " robots; raise environment.arena");
  }
  if (fleet.evaluation_steps < fleet.max_steps) {
    throw invalid_swarm(
        "environment.evaluation_steps",
        "it must be at least environment.max_steps, so that every robot ends a trip");
  }
}

optimizers::environment_factory bundled_environment(const environment::options& named) {
  if (const auto* grid = std::get_if<environment::grid>(&named)) {
    return [how = *grid] { return std::make_unique<optimizers::grid_world>(how); };
  }
  if (const auto* cart = std::get_if<environment::cart_pole>(&named)) {
    return [how = *cart] { return std::make_unique<optimizers::cart_pole>(how); };
  }
  if (const auto* fleet = std::get_if<environment::robots>(&named)) {
    check_fleet(*fleet);
    return [how = *fleet] { return std::make_unique<optimizers::robot_trips>(how); };
  }
  throw invalid_swarm("environment.kind",
                      "only Python can create a Gymnasium environment: run this file with "
                      "starling.Swarm(FILE).learn(), or score a saved policy with "
                      "starling.Policy(PATH, environment).evaluate()");
}

void check_spaces(const optimizers::policy_shape& shape) {
  using optimizers::policy_kind;
  if (shape.spaces.continuous() && shape.kind != policy_kind::actor_critic) {
    throw invalid_swarm("strategy.kind",
                        "the environment's actions are continuous (accepted: ppo, actor_critic)");
  }
  const bool tabular = shape.kind == policy_kind::table || shape.kind == policy_kind::double_table;
  if (tabular && !shape.spaces.discrete_states) {
    throw invalid_swarm("strategy.kind",
                        "a table needs discrete states, which this environment does not have "
                        "(accepted: ppo, actor_critic, dqn, decision_transformer)");
  }
  constexpr std::size_t cells_max = std::size_t{1} << 28U;
  if (tabular && shape.spaces.observations * shape.spaces.actions > cells_max) {
    throw invalid_swarm("strategy.kind",
                        "the table exceeds " + std::to_string(cells_max) + " states × actions");
  }
}

void check_transformer(const optimizers::policy_shape& shape, optimizers::environment& world) {
  if (auto* shared = dynamic_cast<optimizers::shared_environment*>(&world)) {
    shared->reset(0);
    if (!shared->observe_others().empty()) {
      throw invalid_swarm("strategy.kind",
                          "a decision transformer controls one agent: set environment.count to 1, "
                          "or use ppo, actor_critic or dqn");
    }
  }
  if (!shape.spaces.target_return) {
    throw invalid_swarm("strategy.target_return",
                        "the environment suggests none: give the return of a good episode");
  }
  if (shape.width % shape.heads != 0) {
    throw invalid_swarm("strategy.heads",
                        "it must divide strategy.width, which is " + std::to_string(shape.width));
  }
}

}  // namespace

std::uint64_t policy_task::bytes_per_node() const {
  constexpr std::size_t copies = 4;
  return optimizers::experience_bytes(learner, *learned) +
         copies * sizeof(float) * learned->dimension();
}

policy_task policy_task_of(const swarm_options& options, const plug_ins& own) {
  auto learner = strategy::as<strategy::reinforcement>(options.strategy).value();
  auto make = own.environment ? own.environment : bundled_environment(options.environment);
  const auto world = make();
  if (!world) throw invalid_swarm("environment", "the factory returned no environment");
  auto shape = optimizers::policy_shape_for(learner, world->spec());
  if (const auto fault = optimizers::find_spec_fault(shape.spaces))
    throw invalid_swarm("environment", *fault);
  if (shape.spaces.continuous() &&
      dynamic_cast<optimizers::shared_environment*>(world.get()) != nullptr) {
    throw invalid_swarm("environment", "a shared environment must have discrete actions");
  }
  if (shape.spaces.masks_actions && !own.environment)
    throw invalid_swarm("strategy.action_mask", "the bundled environments allow all actions");
  check_spaces(shape);
  if (shape.kind == optimizers::policy_kind::transformer) check_transformer(shape, *world);
  return {std::move(learner), std::move(make),
          std::make_shared<const optimizers::policy>(std::move(shape))};
}

}  // namespace starling::actors
