#pragma once

#include <variant>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/table.hpp"

/// The features that more than one row of the table mentions.
namespace starling::actors::features {

using facts = const swarm_facts&;

// Topology and rounds.

inline constexpr feature tree{"topology.kind: star or hierarchical",
                              [](facts f) { return f.tree; }};
inline constexpr feature peers{"topology.kind other than star and hierarchical",
                               [](facts f) { return !f.tree; }};
inline constexpr feature hierarchy{"topology.kind: hierarchical",
                                   [](facts f) { return f.run.graph->aggregators() > 1; }};
inline constexpr feature random_graph{
    "topology.kind: gossip or pairs",
    [](facts f) { return f.run.graph->kind() == "gossip" || f.run.graph->kind() == "pairs"; }};
inline constexpr feature sparse_peers{
    "topology.kind other than star, hierarchical and mesh",
    [](facts f) { return !f.tree && f.run.graph->kind() != "mesh"; }};
inline constexpr feature adaptive_gossip{
    "topology.adaptive",
    [](facts f) { return f.run.adaptive() && f.run.graph->kind() == "gossip"; }};
inline constexpr feature asynchronous{"rounds.mode: asynchronous",
                                      [](facts f) { return f.asynchronous; }};
inline constexpr feature common_rounds{"rounds.mode: synchronous or semi_synchronous",
                                       [](facts f) { return !f.asynchronous; }};
inline constexpr feature asynchronous_star{"rounds.mode: asynchronous in a star",
                                           [](facts f) { return f.asynchronous && f.tree; }};
inline constexpr feature fedbuff{"rounds.fedbuff",
                                 [](facts f) { return f.options.rounds.fedbuff; }};
inline constexpr feature sampling{"rounds.sample below 1",
                                  [](facts f) { return f.options.rounds.sample < 1; }};
inline constexpr feature vote{"coordination.mode: vote", [](facts f) { return f.run.votes(); }};

// What the nodes work on.

inline constexpr feature particles{"strategy.kind: a swarm optimizer",
                                   [](facts f) { return f.particles; }};
inline constexpr feature no_particles{"strategy.kind other than a swarm optimizer",
                                      [](facts f) { return f.task_known() && !f.particles; }};
inline constexpr feature objective_function{
    "objective.kind: function or tsp", [](facts f) {
      return f.searches && (f.own.objective ||
                            !std::holds_alternative<objective::training_loss>(f.options.objective));
    }};
inline constexpr feature searching{"objective.kind other than none",
                                   [](facts f) { return f.searches; }};
inline constexpr feature own_strategies{
    "strategy.kind: process or the program's own clients",
    [](facts f) { return static_cast<bool>(f.own.strategies); }};
inline constexpr feature no_library_model{
    "objective.kind other than none, strategy.kind: process or the program's own clients",
    [](facts f) { return !f.learns && !f.reinforcement; }};
inline constexpr feature no_library_learner{
    "objective.kind other than none, strategy.kind: process or the program's own learners",
    [](facts f) { return !f.learns || f.own.learner; }};
/// Neither the library's learners, nor clients with a model of their own.
inline constexpr feature other_training{
    "objective.kind other than none, reinforcement learners, the program's own learners, or Python "
    "clients that train the file's model",
    [](facts f) { return no_library_learner.holds(f) && !(f.external && f.own.strategies); }};
inline constexpr feature alone{"evaluation.alone",
                               [](facts f) { return f.options.evaluation.alone; }};
inline constexpr feature variates{"strategy.kind: scaffold or feddyn", [](facts f) {
                                    return f.strategy_is<strategy::scaffold>() ||
                                           f.strategy_is<strategy::feddyn>();
                                  }};
inline constexpr feature fednova{"strategy.kind: fednova",
                                 [](facts f) { return f.strategy_is<strategy::fednova>(); }};
inline constexpr feature sharded{"strategy.sharded", [](facts f) { return f.sharded; }};
inline constexpr feature adaptive_steps{"strategy.local_steps_max",
                                        [](facts f) { return f.work.local_steps_max > 0; }};
inline constexpr feature epochs{"strategy.local_epochs",
                                [](facts f) { return f.work.local_epochs > 0; }};
inline constexpr feature personal{"strategy.personal",
                                  [](facts f) { return !f.work.personal.empty(); }};
inline constexpr feature trainable{"strategy.trainable",
                                   [](facts f) { return !f.work.trainable.empty(); }};
inline constexpr feature ditto{"strategy.ditto", [](facts f) { return f.work.ditto > 0; }};
inline constexpr feature agents{"radio.agents",
                                [](facts f) { return !f.options.radio.agents.empty(); }};
inline constexpr feature moves{"population.move",
                               [](facts f) { return !f.options.population.move.empty(); }};

// Exchange and aggregation.

inline constexpr feature fragments{"exchange.fragments",
                                   [](facts f) { return f.options.exchange.fragments > 1; }};
inline constexpr feature overlap{"exchange.overlap",
                                 [](facts f) { return f.options.exchange.overlap; }};
inline constexpr feature compression{
    "exchange.compression", [](facts f) { return f.options.exchange.compression != "none"; }};
inline constexpr feature compression_down{"exchange.compression_down: a chain", [](facts f) {
                                            const auto& chain = f.options.exchange.compression_down;
                                            return chain != "auto" && chain != "none";
                                          }};
inline constexpr feature server_step{
    "server.kind other than plain, or server.learning_rate", [](facts f) {
      const auto* plain = std::get_if<server::plain>(&f.options.server.step);
      return f.own.server || plain == nullptr || plain->learning_rate != 1;
    }};
inline constexpr feature any_aggregation_rule{"aggregation.rule", [](facts) { return true; }};
inline constexpr feature stateful_rule{"aggregation.rule: centered_clipping or foolsgold",
                                       [](facts f) {
                                         return !f.options.privacy.protects_members() &&
                                                any_rule(f, &aggregation::rule::carries_state);
                                       }};
inline constexpr feature steps_before_rule{
    "aggregation.before", [](facts f) { return !f.options.aggregation.before.empty(); }};
inline constexpr feature byzantine_ratio{"aggregation.byzantine_ratio", [](facts f) {
                                           return f.options.aggregation.byzantine_ratio > 0;
                                         }};
inline constexpr feature detection{
    "aggregation.detect", [](facts f) { return f.options.aggregation.detect != detector::none; }};
inline constexpr feature by_loss{"aggregation.by_loss.drop",
                                 [](facts f) { return f.options.aggregation.by_loss.drop > 0; }};
inline constexpr feature few_updates{
    "few updates per aggregation (swarm.nodes, topology.kind, rounds.sample, rounds.buffer)",
    [](facts) { return true; }};

// How it is run.

inline constexpr feature as_host{"hosts.list and --as (starling node)",
                                 [](facts f) { return !f.context.host.empty(); }};
inline constexpr feature virtual_time{"--virtual-time",
                                      [](facts f) { return f.context.virtual_time; }};

}  // namespace starling::actors::features
