#include "actors/workloads/reinforcement/reinforcement_plan.hpp"

#include <utility>

#include "actors/core/aggregator/downlink_choice.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/task/federated.hpp"
#include "actors/workloads/reinforcement/policy_task.hpp"
#include "actors/workloads/reinforcement/score_cache_driver.hpp"
#include "aggregation/catalogue/attacks.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "messages/types/content_hash.hpp"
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

std::string hash_of_episodes(std::span<const optimizers::trajectory> episodes) {
  messages::content_hash hash;
  for (const auto& episode : episodes) {
    hash.add(episode.size());
    hash.add(std::as_bytes(std::span(episode.observations)));
    hash.add(std::as_bytes(std::span(episode.actions)));
    hash.add(std::as_bytes(std::span(episode.earned)));
  }
  return hash.hex();
}

/// Every evaluation of a run plays the same episodes, which training never sees.
std::uint64_t policy_evaluation_seed(const swarm_options& options) {
  return messages::substream(options.seed, "policy evaluation");
}

/// Null for a decision transformer, which needs its episode's history and drives a single robot.
const environment::robots* evaluated_fleet(const swarm_options& options) {
  if (std::holds_alternative<strategy::decision_transformer>(options.strategy)) return nullptr;
  return std::get_if<environment::robots>(&options.environment);
}

/// A run that may stop early selects its policy on those episodes, so its final score takes others.
score_cache::scorer policy_scorer(const swarm_options& options, const policy_task& task,
                                  std::shared_ptr<const optimizers::policy> acting, bool is_final) {
  using messages::tensor;
  const bool is_fresh = is_final && may_stop_early(options.rounds);
  const auto seed = is_fresh ? messages::substream(options.seed, "final policy evaluation")
                             : policy_evaluation_seed(options);
  if (const auto* robots = evaluated_fleet(options)) {
    return [acting = std::move(acting), fleet = *robots, seed](const tensor& parameters) {
      return optimizers::evaluate_fleet(*acting, parameters.values(), fleet, seed);
    };
  }
  optimizers::episode_draw draw{.seed = seed, .max_steps = task.learned->shape().spaces.max_steps};
  if (options.evaluation.samples > 0) draw.episodes = options.evaluation.samples;
  if (is_fresh)
    draw.episodes = std::max(draw.episodes, std::min<std::size_t>(10 * draw.episodes, 200));
  return [acting = std::move(acting), task, draw](const tensor& parameters) {
    return optimizers::evaluate_policy(*acting, parameters.values(), task.make_environment, draw);
  };
}

void add_policy_evaluation(plan& run, const policy_task& task, bool starts_trained) {
  using messages::tensor;
  if (const auto* robots = evaluated_fleet(run.options)) {
    run.replay = [acting = task.learned, fleet = *robots,
                  seed = policy_evaluation_seed(run.options),
                  first = run.initial](const tensor& last) {
      return std::make_shared<const optimizers::fleet_replay>(optimizers::fleet_replay{
          fleet.arena, optimizers::record_fleet(*acting, first.values(), fleet, seed),
          optimizers::record_fleet(*acting, last.values(), fleet, seed)});
    };
  }
  const auto scores =
      std::make_shared<score_cache>(policy_scorer(run.options, task, task.learned, false));
  run.evaluate = [scores](const tensor& parameters) {
    return scores->of(parameters).as_evaluation();
  };
  run.metrics = [scores](const tensor& parameters) { return scores->of(parameters).as_metrics(); };
  const auto final_scores =
      may_stop_early(run.options.rounds)
          ? std::make_shared<score_cache>(policy_scorer(run.options, task, task.learned, true))
          : scores;
  run.assess = [scores, final_scores, starts_trained, first = run.initial](run_result& result) {
    const auto score = final_scores->of(result.model);
    result.loss = score.as_evaluation().loss;
    result.accuracy = score.as_evaluation().accuracy;
    if (final_scores != scores) result.accuracy_min = result.accuracy;
    for (const auto& [name, value] : score.as_metrics()) result.metrics[name] = value;
    if (score.standard_error) result.metrics["return_standard_error"] = *score.standard_error;
    if (!starts_trained) result.metrics["initial_return"] = scores->of(first).mean_return;
  };
}

/// Marks work where tables reach the mean, or a ranking with an f, with all their bits.
void choose_change_marks(plan& run, const policy_task& task, const plug_ins& own) {
  const auto& o = run.options;
  const auto kind = task.learned->shape().kind;
  if ((kind != optimizers::policy_kind::table && kind != optimizers::policy_kind::double_table) ||
      o.nodes == 1 || own.rules)
    return;
  const bool is_exact = o.aggregation.before.empty() && own.stages.empty() &&
                        !o.privacy.enabled() && !o.secure_aggregation.enabled &&
                        !o.exchange.overlap && !o.rounds.fedbuff &&
                        o.exchange.compression == "none" && !hosts_compress_lossily(o);
  const auto marks = aggregation::traits_of(o.aggregation.rule).marks;
  const bool ranks = marks == aggregation::mark_use::ranked && run.revised_rules &&
                     aggregation::byzantine_max(o.aggregation, o.nodes) > 0;
  run.marks_changes = is_exact && (ranks || marks == aggregation::mark_use::averaged);
  if (std::holds_alternative<rule::median>(o.aggregation.rule) && !run.marks_changes)
    run.warn(
        run_cause::unusual_setting,
        "under this median, a cell of the table learns only in rounds in which half of the nodes "
        "visit it; with aggregation.byzantine: f and exact updates, f + 1 nodes suffice");
}

/// The same keys in another order would put each number into another input.
void note_layout(plan& run, const optimizers::environment_spec& spaces, const plug_ins& own) {
  if (spaces.layout.empty()) return;
  if (spaces.layout.find('{') != std::string::npos) run.environment_keys = spaces.layout;
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(spaces.layout)));
  const auto& now = run.checkpoint_notes["spaces"] = hash.hex();
  const auto before = own.resumed ? own.resumed->note("spaces") : "";
  if (before.empty() || before == now) return;
  throw invalid_swarm(
      "environment",
      "the checkpoint's spaces have other parts, or another order of them, than " + spaces.layout);
}

}  // namespace

void add_reinforcement_learners(prepared& out, const plug_ins& own) {
  plan& run = out.run;
  const swarm_options& options = run.options;
  const policy_task task = policy_task_of(options, own);
  require_memory_for_learners(options, task.bytes_per_node());
  out.learned = task.learned;
  run.reinforcement = true;
  const auto& spaces = task.learned->shape().spaces;
  run.environment_description = (spaces.name.empty() ? "an environment" : spaces.name) + " with " +
                                optimizers::describe_spaces(spaces);
  run.initial = own.start ? own.start(*task.learned)
                          : optimizers::initial_parameters(*task.learned, options.seed);
  run.dimension = run.initial.size();
  add_policy_evaluation(run, task, own.start_notes.has_value());
  note_layout(run, spaces, own);
  choose_change_marks(run, task, own);

  const auto poison = own.attack ? own.poison : aggregation::poison_of(options.adversaries.how);

  const messages::sample_count steps{
      std::visit([](const auto& how) { return how.work.local_steps; }, task.learner)};
  const optimizers::reinforcement_task shared{.learned = task.learned,
                                              .make_environment = task.make_environment,
                                              .start = run.initial,
                                              .seed = options.seed,
                                              .evaluate = run.evaluate,
                                              .episodes = logged_episodes(task, out.data.remarks),
                                              .marks_changes = run.marks_changes};
  if (shared.episodes) run.episodes_hash = hash_of_episodes(*shared.episodes);
  run.strategies = [how = task.learner, shared, options, flips = poison.flip_labels, steps,
                    wrap = plan_exchange(run)](messages::node_id node) {
    auto of_node = shared;
    of_node.seed = messages::substream(shared.seed, "reinforcement", node.value);
    of_node.make_environment = [make = shared.make_environment, node] {
      auto world = make();
      if (world) world->assign_to_node(node.value);
      return world;
    };
    of_node.flips_rewards = flips && is_adversary(options, node);
    return wrap(optimizers::make_reinforcement_learner(how, std::move(of_node)), node, steps);
  };
}

strategy::options learner_for(const optimizers::policy& trained) {
  if (trained.shape().kind != optimizers::policy_kind::transformer) return strategy::ppo{};
  return strategy::decision_transformer{.target_return = trained.shape().spaces.target_return};
}

optimizers::policy_score evaluate_in_environment(const swarm_options& options, const plug_ins& own,
                                                 std::shared_ptr<const optimizers::policy> trained,
                                                 const messages::tensor& parameters) {
  if (!own.environment && std::holds_alternative<environment::none>(options.environment)) {
    throw invalid_swarm("environment.kind",
                        "the policy needs an environment to act in; for one from Python, call "
                        "starling.Policy(PATH, environment).evaluate()");
  }
  const policy_task task = policy_task_of(options, own);
  const auto offered = optimizers::describe_spaces(task.learned->shape().spaces);
  const auto needed = optimizers::describe_spaces(trained->shape().spaces);
  if (offered != needed) {
    throw invalid_swarm("environment", "it has " + offered + ", but the policy needs " + needed);
  }
  return policy_scorer(options, task, std::move(trained), true)(parameters);
}

}  // namespace starling::actors
