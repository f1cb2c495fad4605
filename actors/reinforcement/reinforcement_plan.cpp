#include "actors/reinforcement/reinforcement_plan.hpp"

#include <utility>

#include "actors/reinforcement/policy_task.hpp"
#include "actors/reinforcement/score_cache_driver.hpp"
#include "actors/resources/memory_needs.hpp"
#include "actors/task/federated.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "optimizers/reinforcement/evaluation/fleet_evaluation.hpp"
#include "optimizers/reinforcement/learners/catalogue.hpp"
#include "optimizers/reinforcement/learners/episode_table.hpp"

namespace starling::actors {

namespace {

/// Null unless the learner is a decision transformer with a file.
std::shared_ptr<const std::vector<optimizers::trajectory>> logged_episodes(
    const policy_task& task, std::vector<std::string>& remarks) {
  const auto* how = std::get_if<strategy::decision_transformer>(&task.learner);
  if (how == nullptr || how->episodes.empty()) return nullptr;
  const auto table = optimizers::column_table::open({.path = how->episodes});
  if (!table) throw invalid_swarm("strategy.episodes", optimizers::to_string(table.error()));
  auto episodes =
      optimizers::read_episodes(*table, how->episodes.string(), task.learned->shape().spaces);
  if (!episodes) throw invalid_swarm("strategy.episodes", episodes.error());
  remarks.push_back("read " + how->episodes.filename().string() + ": " +
                    std::to_string(episodes->size()) + " episodes");
  return std::make_shared<const std::vector<optimizers::trajectory>>(*std::move(episodes));
}

/// Every evaluation of a run plays the same episodes, which training never sees.
void add_policy_evaluation(plan& run, const policy_task& task) {
  using messages::tensor;
  const auto seed = messages::substream(run.options.seed, "policy evaluation");
  score_cache::scorer compute;
  if (const auto* robots = std::get_if<environment::robots>(&run.options.environment)) {
    compute = [acting = task.learned, fleet = *robots, seed](const tensor& parameters) {
      return optimizers::evaluate_fleet(*acting, parameters.values(), fleet, seed);
    };
    run.replay = [acting = task.learned, fleet = *robots, seed,
                  first = run.initial](const tensor& last) {
      return std::make_shared<const optimizers::fleet_replay>(optimizers::fleet_replay{
          fleet.arena, optimizers::record_fleet(*acting, first.values(), fleet, seed),
          optimizers::record_fleet(*acting, last.values(), fleet, seed)});
    };
  } else {
    optimizers::episode_draw draw{.seed = seed};
    if (run.options.evaluation.samples > 0) draw.episodes = run.options.evaluation.samples;
    compute = [task, draw](const tensor& parameters) {
      return optimizers::evaluate_policy(*task.learned, parameters.values(), task.make_environment,
                                         draw);
    };
  }
  const auto scores = std::make_shared<score_cache>(std::move(compute));
  run.evaluate = [scores](const tensor& parameters) {
    return scores->of(parameters).as_evaluation();
  };
  run.metrics = [scores](const tensor& parameters) { return scores->of(parameters).as_metrics(); };
}

}  // namespace

void add_reinforcement_learners(prepared& out, const plug_ins& own) {
  plan& run = out.run;
  const swarm_options& options = run.options;
  const policy_task task = policy_task_of(options, own);
  require_memory_for_learners(options, task.bytes_per_node());
  out.learned = task.learned;
  run.reinforcement = true;
  run.initial = own.start ? own.start(*task.learned)
                          : optimizers::initial_parameters(*task.learned, options.seed);
  run.dimension = run.initial.size();
  add_policy_evaluation(run, task);

  const auto poison = own.attack ? own.poison : aggregation::poison_of(options.adversaries.how);
  const std::size_t first_poisoned =
      options.nodes - (poison.flip_labels ? options.adversaries.count : 0);
  const messages::sample_count steps{
      std::visit([](const auto& how) { return how.work.local_steps; }, task.learner)};
  const optimizers::reinforcement_task shared{.learned = task.learned,
                                              .make_environment = task.make_environment,
                                              .start = run.initial,
                                              .seed = options.seed,
                                              .evaluate = run.evaluate,
                                              .episodes = logged_episodes(task, out.data.remarks)};
  run.strategies = [how = task.learner, shared, first_poisoned, steps,
                    wrap = plan_exchange(run)](messages::node_id node) {
    auto of_node = shared;
    of_node.seed = messages::substream(shared.seed, "reinforcement", node.value);
    of_node.flips_rewards = node.value >= first_poisoned;
    return wrap(optimizers::make_reinforcement_learner(how, std::move(of_node)), node, steps);
  };
}

}  // namespace starling::actors
