// The rows of the compatibility table that warn of a setting without effect.

#include <algorithm>
#include <initializer_list>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/compatibility/external.hpp"
#include "actors/core/compatibility/features.hpp"
#include "actors/core/compatibility/privacy_rejections.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/exchange/ranges/range_source.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "messages/text/listed.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/member_paths.hpp"

namespace starling::actors {

namespace features {
namespace {

using warning_rows = std::vector<incompatibility>;

/// Whether the strategy is a `Kind`, and its variant none of these.
template <class Kind>
bool variant_other_than(facts f, std::initializer_list<decltype(Kind::variant)> variants) {
  const auto* how = std::get_if<Kind>(&f.options.strategy);
  return how != nullptr && std::ranges::find(variants, how->variant) == variants.end();
}

bool targets_are_numbers(facts f) {
  const auto regression = [](const auto& data) {
    if constexpr (requires { data.regression; }) return data.regression;
    return false;
  };
  return !f.own.strategies && !f.own.data && std::visit(regression, f.options.data);
}

/// Whether this process holds the root of a tree, and no node that could evaluate its model.
bool root_has_no_metrics(facts f) {
  if (!f.tree || !f.own.strategies || f.own.evaluate) return false;
  if (f.context.host.empty()) return !f.nodes_evaluate_for_root();
  const auto& hosts = f.options.hosts.list;
  const auto here = std::ranges::find(hosts, f.context.host, &host_options::name);
  return !f.external && here != hosts.end() && here->nodes == 0;  // hosts pool their clients
}

bool adversaries_answer_late(facts f) {
  const auto& rounds = f.options.rounds;
  const bool race = rounds.mode == round_mode::synchronous && rounds.quorum < 1;
  if (!race || !f.run_known() || as_host.holds(f)) return false;
  return !virtual_time.holds(f) || (hierarchy.holds(f) && f.run.eavesdropper);
}

void warn_of_data(warning_rows& rows) {
  rows.push_back({{"data.given"},
                  {"data.scale other than given",
                   [](facts f) {
                     const auto* table = std::get_if<dataset::csv>(&f.options.data);
                     return table != nullptr && table->scale != dataset::scaling::given;
                   }},
                  "set data.scale: given to scale by these values"});
}

bool script_has_table(facts f) {
  return f.options.script.enabled() && std::holds_alternative<dataset::csv>(f.options.data);
}

void warn_without_library_model(warning_rows& rows) {
  constexpr feature without_table{
      own_strategies.text, [](facts f) { return own_strategies.holds(f) && !script_has_table(f); }};
  for (const feature& other : {objective_function, without_table}) {
    rows.push_back(
        {{"model.*, data.*, evaluation.samples, evaluation.threshold, evaluation.positive"},
         other,
         "Starling holds no model and no data"});
  }
  rows.push_back({{"model.*, data.test_fraction, data.validation_fraction, data.group, "
                   "data.regression, data.scale, data.given, data.shape, data.partition.*, "
                   "evaluation.samples, evaluation.threshold, evaluation.positive"},
                  {"a script and data.kind: csv", script_has_table},
                  "the script gets the whole table, and has its own model"});
}

void warn_of_rounds(warning_rows& rows) {
  rows.push_back(
      {{"rounds.staleness_max, rounds.staleness_exponent, aggregation.weights.staleness"},
       {common_rounds.text, [](facts f) { return !f.asynchronous && !agents.holds(f); }},
       "only asynchronous rounds and radio agents have stale updates"});
  rows.push_back({{"rounds.staleness_exponent"},
                  {"aggregation.weights.staleness: false",
                   [](facts f) { return !f.options.aggregation.weights.staleness; }},
                  "stale updates keep their full weight"});
  for (const feature& other : {peers, common_rounds}) {
    rows.push_back({{"rounds.buffer, rounds.mixing"},
                    other,
                    "only an asynchronous star buffers and mixes updates"});
  }
  rows.push_back({{"rounds.mixing"}, fedbuff, "server.learning_rate sets the size of its step"});
  rows.push_back({{"rounds.mixing"}, particles, "the best point is kept as it is"});
  rows.push_back({{"rounds.quorum"}, asynchronous_star, "rounds.buffer says when it aggregates"});
  rows.push_back({{"rounds.deadline_deviations"},
                  {"rounds.mode other than semi_synchronous",
                   [](facts f) { return f.options.rounds.mode != round_mode::semi_synchronous; }},
                  "the deadline does not adapt"});
  rows.push_back({{"rounds.mode: semi_synchronous",
                   [](facts f) { return f.options.rounds.mode == round_mode::semi_synchronous; }},
                  {"rounds.quorum that rounds up to all updates",
                   [](facts f) {
                     return static_cast<double>(updates_max(f)) * (1 - f.options.rounds.quorum) <
                            1 - 1e-9;
                   }},
                  "every round waits for all nodes"});
  rows.push_back({{"coordination.byzantine, coordination.wait"},
                  {"coordination.mode: gossip", [](facts f) { return !f.run.votes(); }},
                  "nodes do not vote"});
  for (const feature& other : {tree, asynchronous}) {
    rows.push_back({{"heartbeat.interval"},
                    other,
                    "only peers that wait for each other listen to heartbeats"});
  }
}

void warn_of_exchange(warning_rows& rows) {
  rows.push_back({{"exchange.flush"},
                  {"exchange.overlap: false", [](facts f) { return !overlap.holds(f); }},
                  "every round sends its own training"});
  rows.push_back(
      {{"exchange.send_ahead"},
       {"topology.kind other than star", [](facts f) { return f.run.graph->aggregators() != 1; }},
       "no root fetches ranges"});
  rows.push_back({{"exchange.send_ahead"},
                  {"a star that needs whole updates or models",
                   [](facts f) {
                     return f.run.graph->aggregators() == 1 &&
                            (!combines_by_ranges(f.run, {1}) || server_step.holds(f) ||
                             fragments.holds(f) || f.run.leaves_take_turns());
                   }},
                  "no range of its result is final early"});
  rows.push_back({{"rounds.work_max"},
                  {"rounds.deadline", [](facts f) { return f.options.rounds.deadline_given; }},
                  "that deadline passes even while hosts work"});
}

void warn_of_evaluation(warning_rows& rows) {
  rows.push_back({{"script.*"},
                  {"no script.file", [](facts f) { return !f.options.script.enabled(); }},
                  "no script runs"});
  constexpr feature stopping{
      "rounds.until_loss_below, rounds.until_accuracy, rounds.until_return, rounds.patience"};
  rows.push_back({{"rounds.min_delta, rounds.monitor, rounds.monitor_mode"},
                  {"rounds.patience: 0", [](facts f) { return f.options.rounds.patience == 0; }},
                  "the run does not stop early"});
  rows.push_back({stopping,
                  {"evaluation.every: 0", [](facts f) { return f.options.evaluation.every == 0; }},
                  "only the last round is evaluated"});
  rows.push_back(
      {stopping,
       {"an aggregator that cannot evaluate the program's own clients", root_has_no_metrics},
       "it has no loss or accuracy; give its host a node, or in C++ pass an evaluator to train()"});
  rows.push_back({{"rounds.until_accuracy"}, objective_function, "an objective has no accuracy"});
  rows.push_back({{"rounds.until_accuracy"},
                  {"data.regression", targets_are_numbers},
                  "a regression has no accuracy"});
  warn_without_library_model(rows);
}

void warn_of_strategies(warning_rows& rows) {
  using shape = decltype(strategy::rate_schedule::shape);
  warn_with_clients(rows);
  modules().stage_warnings(rows);
  rows.push_back({{"objective.*"}, own_strategies, "they decide themselves what they minimise"});
  rows.push_back({{"strategy.batch, strategy.local_epochs, strategy.micro_batches, strategy.clip, "
                   "strategy.trainable"},
                  searching,
                  "each step follows the whole gradient of the objective"});
  rows.push_back(
      {{"strategy.local_steps"},
       {epochs.text,
        [](facts f) { return f.learns && f.work.local_epochs > 0 && !fednova.holds(f); }},
       "the epochs determine the number of steps"});
  rows.push_back({{"strategy.kind: fedprox",
                   [](facts f) { return f.gradients && f.strategy_is<strategy::fedprox>(); }},
                  {"strategy.local_steps: 1",
                   [](facts f) {
                     return f.work.local_steps == 1 && f.work.local_epochs == 0 &&
                            f.work.local_steps_max <= 1;
                   }},
                  "the proximal term is zero in the first step"});
  rows.push_back({{"strategy.class_weights"}, objective_function, "there are no classes"});
  rows.push_back({{"strategy.step_size, strategy.gamma"},
                  {"strategy.schedule other than step",
                   [](facts f) { return f.work.schedule.shape != shape::step; }},
                  "the learning rate does not fall in steps"});
  rows.push_back({{"strategy.t_max, strategy.eta_min"},
                  {"strategy.schedule other than cosine",
                   [](facts f) { return f.work.schedule.shape != shape::cosine; }},
                  "the learning rate follows no cosine"});
  rows.push_back({{"model.hidden"},
                  {"model.layers without a hidden layer",
                   [](facts f) {
                     const auto* dense = std::get_if<model::mlp>(&f.options.model);
                     return dense != nullptr && dense->layers.size() < 3;
                   }},
                  "there is nothing to activate"});
  rows.push_back({{"data.partition.*"}, searching, "every node evaluates the same objective"});
  rows.push_back(
      {{"data.partition.*"},
       {"data.path with files for each node or host", [](facts f) { return f.context.site_data; }},
       "each keeps its own examples"});
}

void warn_of_optimizer_variants(warning_rows& rows) {
  using strategy::ant_colony;
  using strategy::pso;
  using flight = decltype(pso::variant);
  using colony = decltype(ant_colony::variant);
  rows.push_back({{"strategy.inertia_end, strategy.inertia_steps"},
                  {"strategy.variant other than inertia",
                   [](facts f) { return variant_other_than<pso>(f, {flight::inertia}); }},
                  "the inertia is constant"});
  rows.push_back({{"strategy.inertia, strategy.attraction, strategy.velocity_max"},
                  {"strategy.variant: standard_2006, standard_2007 or standard_2011",
                   [](facts f) {
                     return variant_other_than<pso>(
                         f, {flight::constriction, flight::inertia, flight::fully_informed});
                   }},
                  "the standards fix their coefficients"});
  rows.push_back(
      {{"strategy.exploitation, strategy.local_evaporation"},
       {"strategy.variant other than colony_system",
        [](facts f) { return variant_other_than<ant_colony>(f, {colony::colony_system}); }},
       "only the colony system has this rule"});
  rows.push_back({{"strategy.elitists"},
                  {"strategy.variant other than elitist",
                   [](facts f) { return variant_other_than<ant_colony>(f, {colony::elitist}); }},
                  "there are no elitist ants"});
  rows.push_back({{"strategy.ranks"},
                  {"strategy.variant other than rank_based",
                   [](facts f) { return variant_other_than<ant_colony>(f, {colony::rank_based}); }},
                  "tours are not ranked"});
}

void warn_of_rules(warning_rows& rows) {
  constexpr std::string_view unweighted =
      "aggregation.rule other than mean, geometric_median and centered_clipping";
  rows.push_back({{"aggregation.rule that drops f updates, nnm or arc", [](facts) { return true; }},
                  {"aggregation.byzantine: 0", [](facts) { return true; }},
                  "no update is excluded; set aggregation.byzantine to the number of Byzantine "
                  "nodes to withstand",
                  {},
                  rule_excludes_nobody});
  rows.push_back({{"aggregation.byzantine"}, byzantine_ratio, "the ratio replaces it"});
  rows.push_back({byzantine_ratio,
                  {"aggregation.rule: mean, centered_clipping, foolsgold, fltrust or best",
                   [](facts f) {
                     const auto& a = f.options.aggregation;
                     return !aggregation::uses_byzantine(a.rule) && a.changes.empty() &&
                            !a.keeps_reputations() && !f.uses_step(before::nnm) &&
                            !f.uses_step(before::arc);
                   }},
                  "this rule does not exclude a number of updates"});
  rows.push_back({{"aggregation.bucket"},
                  {"aggregation.before without bucketing",
                   [](facts f) { return !f.uses_step(before::bucketing); }},
                  "there are no buckets"});
  rows.push_back({{"aggregation.norm_max"},
                  {"aggregation.before without clipping",
                   [](facts f) { return !f.uses_step(before::clipping); }},
                  "no update is clipped"});
  rows.push_back({{"aggregation.smoothing"},
                  {"aggregation.iterations: 0",
                   [](facts f) {
                     const auto* median =
                         std::get_if<rule::geometric_median>(&f.options.aggregation.rule);
                     return median != nullptr && median->iterations == 0;
                   }},
                  "the exact geometric median is computed"});
  rows.push_back({{"aggregation.trusted"},
                  {"aggregation.rule other than monna and fltrust",
                   [](facts f) { return !any_rule(f, &aggregation::rule::needs_trusted); }},
                  "this rule needs no trusted update"});
  rows.push_back({{"aggregation.weights.samples"},
                  {unweighted,
                   [](facts f) {
                     return !any_rule(f, &aggregation::rule::uses_weights) && !by_loss.holds(f);
                   }},
                  "this rule reads no weights"});
  rows.push_back({{"rounds.staleness_exponent, aggregation.weights.staleness"},
                  {unweighted,
                   [](facts f) {
                     return !any_rule(f, &aggregation::rule::uses_weights) &&
                            (!f.tree || f.particles);
                   }},
                  "this rule reads no weights"});
  rows.push_back(
      {{"aggregation.verify.*"}, no_particles, "only the claims of particles are verified"});
  rows.push_back({{"aggregation.verify.*"},
                  {"a search in one process without adversaries",
                   [](facts f) {
                     return f.particles && f.options.hosts.list.empty() &&
                            f.options.adversaries.count == 0;
                   }},
                  "its nodes trust each other"});
}

void warn_of_defences(warning_rows& rows) {
  rows.push_back({{"aggregation.reputation.*"},
                  {"aggregation.reputation.enabled: false",
                   [](facts f) { return !f.options.aggregation.keeps_reputations(); }},
                  "no reputations are kept"});
  rows.push_back({{"aggregation.by_loss.*"},
                  {"aggregation.by_loss.drop: 0", [](facts f) { return !by_loss.holds(f); }},
                  "no update is tested"});
  rows.push_back({{"aggregation.by_loss.step, aggregation.by_loss.penalty"},
                  {"aggregation.by_loss.leave_one_out",
                   [](facts f) { return f.options.aggregation.by_loss.leave_one_out; }},
                  "the mean of the other updates is tested"});
  rows.push_back(
      {{"server.every_level"},
       {"topology.kind other than hierarchical", [](facts f) { return !hierarchy.holds(f); }},
       "there is one level"});
  rows.push_back({{"server.every_level"},
                  {"server.kind: plain", [](facts f) { return !server_step.holds(f); }},
                  "there is no server step"});
  rows.push_back(
      {{"adversaries.*"},
       {"adversaries.count: 0", [](facts f) { return f.options.adversaries.count == 0; }},
       "no node attacks"});
  rows.push_back({{"adversaries.claims with columns",
                   [](facts f) {
                     return std::ranges::count(f.options.adversaries.claims, false_claim::columns) >
                            0;
                   }},
                  {"a swarm without hosts that have their own tables",
                   [](facts f) { return !as_host.holds(f) || !f.context.site_data; }},
                  "no host sends column statistics"});
  rows.push_back({{"adversaries.in_every_draw"},
                  {"rounds.sample: 1", [](facts f) { return !sampling.holds(f); }},
                  "all nodes take part in every round"});
}

void warn_of_operation(warning_rows& rows) {
  rows.push_back({{"adversaries.count", [](facts f) { return f.options.adversaries.count > 0; }},
                  {"synchronous rounds with rounds.quorum below 1, in one process: in real time, "
                   "or in a hierarchy where the attack reads the honest updates",
                   adversaries_answer_late},
                  "adversaries.count may have no effect with rounds.quorum below 1: the "
                  "adversaries tend to answer after the round has closed; use a star or a mesh on "
                  "virtual time, or semi_synchronous rounds",
                  {},
                  [](facts, conflict& found) {
                    found.reason_names_setting = true;
                    return true;
                  }});
  rows.push_back({{"checkpoint.path, checkpoint.key, checkpoint.passphrase"},
                  {"checkpoint.every: 0",
                   [](facts f) { return !f.options.checkpoint.enabled() && !f.own.resumed; }},
                  "no checkpoint is written"});
  rows.push_back(
      {{"checkpoint.every"},
       {"an empty checkpoint.path in a file that hosts share",
        [](facts f) { return !f.options.hosts.list.empty() && f.options.checkpoint.path.empty(); }},
       "this process writes no checkpoint; give each host its own path with --set"});
  rows.push_back({{"faults.slow, faults.slow_factor"},
                  {"faults.work: 0s", [](facts f) { return f.options.faults.work.count() == 0; }},
                  "slow nodes take a multiple of that time"});
  rows.push_back(
      {{"faults.slow_factor"},
       {"faults.slow: 0",
        [](facts f) { return f.options.faults.slow == 0 && f.options.faults.work.count() > 0; }},
       "no node is slow"});
  rows.push_back({{"aggregation.changes",
                   [](facts f) {
                     const auto& changes = f.options.aggregation.changes;
                     return !changes.empty() && changes.back().round.value > f.options.rounds.max;
                   }},
                  {"rounds.max before its round", [](facts) { return true; }},
                  "the run ends first"});
  rows.push_back({{"radio.*"},
                  {"no radio.agents", [](facts f) { return !agents.holds(f); }},
                  "there is no radio"});
  rows.push_back({{"hosts.*"},
                  {"an empty hosts.list", [](facts f) { return f.options.hosts.list.empty(); }},
                  "one process holds all nodes",
                  {},
                  [](facts f, conflict& found) {
                    auto keys = f.context.keys_set("hosts.*");
                    std::erase(keys, "hosts.agree_on_model");
                    found.setting = messages::listed(keys);
                    if (!keys.empty()) found.key = keys.front();
                    return !keys.empty();
                  }});
  rows.push_back({{"hosts.compression"},
                  {"hosts.list run in one process",
                   [](facts f) { return !f.options.hosts.list.empty() && !as_host.holds(f); }},
                  "nothing is sent between hosts"});
  rows.push_back(
      {{"hosts.bandwidth"},
       {"hosts.compression other than auto",
        [](facts f) { return as_host.holds(f) && f.options.hosts.compression != "auto"; }},
       "only auto reads it"});
}

}  // namespace
}  // namespace features

std::span<const incompatibility> ineffective_combinations() {
  static const auto table = [] {
    std::vector<incompatibility> rows;
    modules().workload_warnings(rows);
    features::warn_of_rounds(rows);
    features::warn_of_exchange(rows);
    features::warn_of_evaluation(rows);
    features::warn_of_data(rows);
    features::warn_of_strategies(rows);
    features::warn_of_optimizer_variants(rows);
    features::warn_of_rules(rows);
    features::warn_of_defences(rows);
    features::warn_of_operation(rows);
    features::warn_with_agents(rows);
    features::warn_with_privacy(rows);
    return rows;
  }();
  return table;
}

}  // namespace starling::actors
