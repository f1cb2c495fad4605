// The rows of the compatibility table that reject a swarm.

#include <algorithm>
#include <initializer_list>
#include <memory>
#include <vector>

#include "actors/core/aggregator/downlink_choice.hpp"
#include "actors/core/compatibility/external.hpp"
#include "actors/core/compatibility/features.hpp"
#include "actors/core/compatibility/privacy_rejections.hpp"
#include "actors/core/compatibility/shard_rejections.hpp"
#include "actors/core/plan/registry.hpp"
#include "aggregation/catalogue/attacks.hpp"

namespace starling::actors {

namespace features {
namespace {

using rejection_rows = std::vector<incompatibility>;

/// One row for each of the others.
void exclude(rejection_rows& rows, const feature& setting, std::initializer_list<feature> others,
             std::string_view reason) {
  for (const feature& other : others) rows.push_back({setting, other, reason, "remove either"});
}

/// Null where there are no adversaries.
std::shared_ptr<const aggregation::attack> attack_of(facts f) {
  if (f.options.adversaries.count == 0) return nullptr;
  if (f.own.attack) return f.own.attack;
  return aggregation::make_attack(f.options.adversaries.how);
}

void reject_rounds(rejection_rows& rows) {
  rows.push_back({asynchronous, hierarchy, "each layer of aggregators would wait for its children",
                  "use a star or a peer topology"});
  rows.push_back({adaptive_gossip, common_rounds, "no node knows whose update to wait for",
                  "use rounds.mode asynchronous"});
  rows.push_back({adaptive_gossip,
                  {"topology.pull",
                   [](facts f) {
                     const auto* gossip =
                         std::get_if<starling::topology::gossip>(&f.options.topology);
                     return gossip != nullptr && gossip->pull;
                   }},
                  "only the sender knows its targets",
                  "use no pull"});
  for (const feature& other : {peers, common_rounds}) {
    rows.push_back({fedbuff, other, "FedBuff needs an asynchronous star",
                    "use topology.kind: star with rounds.mode: asynchronous"});
  }
  exclude(rows, fedbuff, {searching}, "it buffers the changes of a trained model");
  exclude(rows, fedbuff, {sampling}, "every node is called again as soon as it answers");
  rows.push_back(
      {{"topology.kind other than mesh", [](facts f) { return f.run.graph->kind() != "mesh"; }},
       vote,
       "all voters must be connected",
       "use topology.kind: mesh"});
  rows.push_back({asynchronous, vote, "without common rounds there is nothing to vote on",
                  "use synchronous or semi_synchronous rounds"});
  exclude(rows, vote, {particles}, "particles keep their own points");
  exclude(rows, vote,
          {{"population.spawn, population.retire or population.move",
            [](facts f) {
              const auto& events = f.options.population;
              return !events.spawn.empty() || !events.retire.empty() || !events.move.empty();
            }}},
          "the set of voters is fixed");
}

void reject_particles(rejection_rows& rows) {
  rows.push_back(
      {{"strategy.kind: a swarm optimizer",
        [](facts f) { return strategy::as<strategy::swarm>(f.options.strategy).has_value(); }},
       {"objective.kind: none", [](facts f) { return f.learns && !f.own.learner; }},
       "a swarm optimizer needs an objective",
       "set objective.kind"});
  rows.push_back(
      {steps_before_rule, particles, "points are not mixed", "remove aggregation.before"});
  rows.push_back({detection, particles, "points are not compared",
                  "remove it: aggregation.verify checks what particles claim"});
  rows.push_back({{"aggregation.rule other than best", [](facts) { return true; }},
                  particles,
                  "it mixes parameters",
                  "use aggregation.rule: best",
                  rule_mixes_points});
  rows.push_back({{"adversaries.attack that forges parameters",
                   [](facts f) {
                     const auto how = attack_of(f);
                     return how && !how->spares_parameters();
                   }},
                  particles,
                  "points are verified, not mixed",
                  "use false_best or drop"});
  exclude(rows, server_step, {particles}, "particles keep the best point, and take no step");
  exclude(rows, moves, {no_particles}, "a learner stays with its examples");
  exclude(rows, moves, {asynchronous_star}, "there is no round that both nodes share");
  exclude(rows, moves,
          {{"aggregation.reputation, or a rule with a memory",
            [](facts f) {
              return stateful_rule.holds(f) || f.options.aggregation.keeps_reputations();
            }}},
          "what is remembered about a node does not move with its particle");
}

void reject_defences(rejection_rows& rows) {
  constexpr feature own_rule{"the program's own rule",
                             [](facts f) { return static_cast<bool>(f.own.rules); }};
  constexpr std::string_view enlarge = "let each aggregation receive more updates";
  for (const feature& setting : {steps_before_rule, byzantine_ratio}) {
    rows.push_back({setting, own_rule, "that rule replaces it",
                    "remove it, or in C++ register the rule and name it with rule::registered"});
  }
  rows.push_back({any_aggregation_rule, few_updates,
                  "the rule's precondition, such as n ≥ 2 f + 3, a trusted update or a use for "
                  "weights, must hold in every round",
                  "lower aggregation.byzantine, or let each aggregation receive more updates",
                  rule_precondition_fails});
  rows.push_back({any_aggregation_rule, few_updates,
                  "a robust rule needs three updates or buckets to find an outlier; fltrust, nnm, "
                  "bucketing and arc need two; clipping and centered_clipping need one",
                  enlarge, rule_cannot_compare});
  rows.push_back({byzantine_ratio, few_updates, "one of two updates is not a minority", enlarge,
                  fewer_updates_than<3>});
  rows.push_back({detection, few_updates, "distance needs three updates, spectral four", enlarge,
                  detector_cannot_compare});
  rows.push_back({by_loss, few_updates, "the rule needs all updates, so none can be dropped",
                  enlarge, no_update_to_spare});
  rows.push_back({{"aggregation.reputation.enabled",
                   [](facts f) { return f.options.aggregation.reputation.enabled; }},
                  few_updates,
                  "only a minority is ever quarantined",
                  enlarge,
                  fewer_updates_than<3>});
  rows.push_back({{"aggregation.weights.reputation",
                   [](facts f) { return f.options.aggregation.weights.reputation; }},
                  few_updates,
                  "a single update has all the weight",
                  enlarge,
                  fewer_updates_than<2>});
  rows.push_back({{"aggregation.weights.topology",
                   [](facts f) { return f.options.aggregation.weights.topology; }},
                  random_graph,
                  "neighbours are sampled again each round, so no graph lasts",
                  "use a fixed topology"});
  rows.push_back({by_loss, no_library_model,
                  "it needs a model and held-out data that Starling holds",
                  "use a robust aggregation.rule instead"});
}

/// A rule that measures against one node's update fails wherever that update is missing.
void reject_trusted_node(rejection_rows& rows) {
  constexpr feature trusted{"aggregation.trusted", [](facts f) {
                              return f.options.aggregation.trusted &&
                                     any_rule(f, &aggregation::rule::needs_trusted);
                            }};
  constexpr feature out_of_reach{"topology.kind in which some aggregations never receive that node",
                                 [](facts f) {
                                   const auto node = f.options.aggregation.trusted;
                                   if (!node || f.tree) return hierarchy.holds(f);
                                   return f.run.graph->links(*node) + 1 < f.options.nodes;
                                 }};
  constexpr feature unawaited{asynchronous.text, [](facts f) {
                                return f.asynchronous &&
                                       !(f.tree && f.options.rounds.buffer >= f.options.nodes);
                              }};
  for (const feature& other : {out_of_reach, sampling, unawaited}) {
    rows.push_back({trusted, other, "the rule needs that node's update in every aggregation",
                    "use a synchronous star or mesh without sampling, or among peers "
                    "aggregation.trusted: own"});
  }
}

void reject_attacks(rejection_rows& rows) {
  rows.push_back({{"adversaries.attack that hides in the spread of the honest updates",
                   [](facts f) {
                     const auto how = attack_of(f);
                     return how && !f.own.attack && how->needs_spread();
                   }},
                  {"objective.kind other than none and a gradient strategy",
                   [](facts f) { return f.searches && f.gradients; }},
                  "all honest nodes compute the same update",
                  "use sign_flip or inner_product"});
  rows.push_back(
      {{"adversaries.attack: label_flip, model_replacement or backdoor",
        [](facts f) {
          const auto poison =
              f.own.attack ? f.own.poison : aggregation::poison_of(f.options.adversaries.how);
          const bool by_clients =
              f.own.clients_flip_labels && !f.own.attack &&
              std::holds_alternative<attack::label_flip>(f.options.adversaries.how);
          return f.runs_adversary() && !by_clients && (poison.flip_labels || poison.trigger > 0);
        }},
       {"objective.kind other than none, strategy.kind: process or the program's own clients",
        [](facts f) { return (!f.learns && !f.reinforcement) || f.external; }},
       "it poisons a node's training data, which Starling does not hand out here",
       "poison the data in the client, or use an attack on updates such as sign_flip; a Python "
       "client that obeys config[\"flip_labels\"] adds \"label_flip\" to its supports"});
  rows.push_back({{"adversaries.attack: false_best",
                   [](facts f) {
                     return f.options.adversaries.count > 0 && !f.own.attack &&
                            std::holds_alternative<attack::false_best>(f.options.adversaries.how);
                   }},
                  {"aggregation.rule other than best",
                   [](facts f) {
                     return f.task_known() && !any_rule(f, &aggregation::rule::chooses_by_score);
                   }},
                  "it forges only the score, which this rule does not read",
                  "use an attack on updates such as sign_flip"});
  rows.push_back({{"adversaries.attack that reads the honest updates",
                   [](facts f) {
                     const auto how = attack_of(f);
                     return how && how->eavesdrops();
                   }},
                  as_host,
                  "it needs the updates of all nodes, so it works in one process only",
                  "use starling run, or an attack such as sign_flip"});
}

void reject_federated_methods(rejection_rows& rows) {
  constexpr feature corrected{variates.text, [](facts f) {
                                return variates.holds(f) &&
                                       !(f.strategy_is<strategy::scaffold>() && f.own.strategies &&
                                         f.own.clients_apply_scaffold);
                              }};
  for (const feature& setting : {corrected, fednova, sharded, adaptive_steps}) {
    exclude(rows, setting, {no_library_learner},
            "it works inside the optimizer's steps, which these nodes take by themselves");
  }
  exclude(rows, ditto, {no_library_learner}, "it trains a second model, and these nodes have one");
  exclude(rows, agents, {no_library_learner}, "it is part of the library's own training");
  for (const feature& setting : {personal, alone})
    exclude(rows, setting, {other_training}, "it needs native learners, or clients' own models");
  exclude(rows,
          {"data.validation_fraction",
           [](facts f) {
             const auto* table = std::get_if<dataset::csv>(&f.options.data);
             return table != nullptr && table->validation_fraction > 0;
           }},
          {personal, ditto}, "each node's own model is judged by its test rows");
  rows.push_back({sharded,
                  {"strategy.local_steps above 1", [](facts f) { return f.work.local_steps != 1; }},
                  "the moments follow each step",
                  "set strategy.local_steps: 1"});
  rows.push_back({sharded, sparse_peers, "all nodes must apply the same aggregate",
                  "use a star, a hierarchy or a mesh"});
  exclude(rows, sharded,
          {epochs, adaptive_steps, personal, ditto, fragments, overlap, asynchronous},
          "every node must send one whole gradient of the current model in each round");
  exclude(
      rows, sharded,
      {server_step, {"server.every_level", [](facts f) { return f.options.server.every_level; }}},
      "the sharded optimizer is the server step");
  rows.push_back({adaptive_steps,
                  {"strategy.local_steps above it",
                   [](facts f) { return f.work.local_steps > f.work.local_steps_max; }},
                  "the steps grow from local_steps to local_steps_max",
                  "raise strategy.local_steps_max"});
  exclude(rows, adaptive_steps, {variates, fednova, epochs}, "that needs a fixed number of steps");
  exclude(rows, adaptive_steps, {personal, fragments, overlap},
          "it compares a node's whole update with the aggregate of the same round");
  exclude(rows, personal, {variates, ditto, trainable},
          "both decide which parameters a node keeps for itself");
}

void reject_exchange(rejection_rows& rows) {
  constexpr feature plain{"the program's own strategies",
                          [](facts f) { return f.own.strategies && !f.external; }};
  for (const feature& setting : {fragments, overlap, compression, compression_down}) {
    exclude(rows, setting, {searching, plain}, "it needs updates that change one common model");
  }
  for (const feature& setting : {overlap, fragments}) {
    exclude(rows, setting, {variates}, "a correction needs the whole aggregate of its own round");
    exclude(rows, setting, {asynchronous}, "it needs rounds that all nodes share");
  }
  exclude(rows, fragments,
          {vote,
           stateful_rule,
           {"hosts.compression: auto or delta",
            [](facts f) {
              const auto& chain = f.options.hosts.compression;
              return chain == "auto" || chain.starts_with("delta");
            }}},
          "that expects the whole model in every round");
  rows.push_back({compression, peers, "it compresses what leaves send to an aggregator",
                  "use a star or a hierarchy, or hosts.compression"});
  constexpr feature mixing{"rounds.mode: asynchronous without rounds.fedbuff",
                           [](facts f) { return f.asynchronous && !f.options.rounds.fedbuff; }};
  rows.push_back({compression, mixing,
                  "the aggregator no longer has the model that an update refers to",
                  "set rounds.fedbuff, or use synchronous rounds"});
  rows.push_back({compression_down, peers, "it compresses what an aggregator sends to its leaves",
                  "use a star or a hierarchy, or hosts.compression"});
  rows.push_back({compression_down, mixing, "mixing would undo the error feedback",
                  "set rounds.fedbuff, or use synchronous rounds"});
  exclude(rows, compression_down,
          {{"hosts.compression other than none, lz4 and zstd",
            [](facts f) { return hosts_compress_lossily(f.options); }}},
          "a leaf needs the exact model that the changes refer to");
}

void reject_agents(rejection_rows& rows) {
  rows.push_back(
      {{"rounds.deadline: 0s", [](facts f) { return f.options.rounds.deadline.count() == 0; }},
       agents,
       "agents are waited for half of the deadline",
       "set a deadline"});
  rows.push_back({asynchronous, agents,
                  "agents need common rounds, and their late updates count anyway",
                  "use synchronous rounds"});
  rows.push_back(
      {{"strategy.kind other than sgd", [](facts f) { return !f.strategy_is<strategy::sgd>(); }},
       agents,
       "firmware trains with SGD",
       "use strategy.kind: sgd"});
  exclude(rows, agents, {adaptive_steps, personal, trainable, ditto, epochs, fragments, overlap},
          "firmware takes a fixed number of steps on one whole model");
  exclude(rows, agents,
          {{"strategy.class_weights", [](facts f) { return f.work.class_weights.any(); }},
           {"evaluation.threshold", [](facts f) { return f.options.evaluation.threshold > 0; }}},
          "firmware trains a plain network without class weights or a threshold");
  rows.push_back({virtual_time,
                  {"radio.agents on real ports",
                   [](facts f) {
                     return !std::ranges::all_of(f.options.radio.agents, &agent_options::emulated);
                   }},
                  "on virtual time all of radio.agents must be emulated",
                  "run in real time"});
}

void reject_devices(rejection_rows& rows) {
  constexpr feature device{"strategy.device",
                           [](facts f) { return f.work.device != strategy::device::cpu; }};
  exclude(rows, device, {searching}, "a device trains a model on examples");
  rows.push_back({device,
                  {"the program's own clients, scripts or learners",
                   [](facts f) { return f.own.strategies || f.own.learner; }},
                  "they take their steps themselves",
                  "remove it; Python clients take their GPUs from devices="});
  exclude(rows, device,
          {{"model.kind: torchscript or the program's own model",
            [](facts f) { return f.own.learned || f.own.make_learned; }}},
          "a device computes only Starling's layers");
  exclude(rows, device,
          {{"privacy.epsilon for rows", [](facts f) { return f.options.privacy.protects_rows(); }}},
          "a device does not clip each example's gradient");
  exclude(rows, device, {agents}, "firmware trains on its own board");
}

void reject_texts(rejection_rows& rows) {
  constexpr feature text{"data.kind: text", [](facts f) {
                           return f.learns && !f.own.data &&
                                  std::holds_alternative<dataset::text>(f.options.data);
                         }};
  exclude(rows, text,
          {{"strategy.class_weights", [](facts f) { return f.work.class_weights.any(); }},
           {"evaluation.threshold", [](facts f) { return f.options.evaluation.threshold > 0; }}},
          "it needs classes, which a text does not have");
}

void reject_sparse_links(rejection_rows& rows) {
  constexpr feature sparse{"hosts.sparse", [](facts f) -> bool { return f.options.hosts.sparse; }};
  rows.push_back({sparse,
                  {"a topology without fixed neighbours",
                   [](facts f) {
                     std::vector<messages::node_id> neighbours;
                     return !f.run.graph->fixed_neighbours({0}, neighbours);
                   }},
                  "any host may have to reach any other",
                  "use a ring, or gossip with topology.neighbours: 10"});
  rows.push_back(
      {sparse,
       {"hosts.continue_with: quorum", [](facts f) { return !f.options.hosts.needs_majority(); }},
       "a host sees too few others to judge that quorum",
       "set hosts.continue_with: majority"});
  rows.push_back({sparse,
                  {"guests, a membership, hosts.peers_max or population.move",
                   [](facts f) {
                     const auto needs_all = [](const host_options& host) {
                       return host.is_seat() || !host.membership.empty();
                     };
                     return std::ranges::any_of(f.options.hosts.list, needs_all) ||
                            f.options.hosts.peers_max > 0 || !f.options.population.move.empty();
                   }},
                  "they need connections between all hosts",
                  "remove hosts.sparse"});
}

void reject_operation(rejection_rows& rows) {
  rows.push_back({{"checkpoint.every", [](facts f) { return f.options.checkpoint.every > 0; }},
                  {"an empty checkpoint.path and no hosts.list",
                   [](facts f) {
                     return f.run_known() && f.options.hosts.list.empty() &&
                            f.options.checkpoint.path.empty();
                   }},
                  "no checkpoint would be written",
                  "set checkpoint.path"});
  rows.push_back({{"--start-from", [](facts f) { return static_cast<bool>(f.own.start); }},
                  no_library_model,
                  "Starling holds no model to load it into",
                  "remove it; a client can load the model itself"});
  rows.push_back(
      {virtual_time, as_host, "hosts share no simulated clock", "run the swarm in one process"});
  constexpr feature majority{"hosts.keep_majority", [](facts f) {
                               return f.options.hosts.keep_majority && !f.context.host.empty();
                             }};
  constexpr feature backups{"hosts.backup_roots",
                            [](facts f) { return !f.options.hosts.backup_roots.empty(); }};
  exclude(rows, backups, {peers}, "there is no root");
  constexpr feature through_root{"hosts.through_root",
                                 [](facts f) -> bool { return f.options.hosts.through_root; }};
  exclude(rows, through_root, {peers, hierarchy, backups, moves},
          "hosts other than the root's must reach each other");
  reject_sparse_links(rows);
  rows.push_back({{"aggregation.threat: backdoor",
                   [](facts f) { return f.options.aggregation.threat == threat::backdoor; }},
                  {"aggregation.rule, aggregation.before, split.parts or aggregation.byzantine: 0",
                   [](facts f) {
                     const auto& how = f.options.aggregation;
                     return !std::holds_alternative<rule::covariance_filter>(how.rule) ||
                            !how.before.empty();
                   }},
                  "it selects the covariance filter alone as the automatic defence",
                  "remove it, or set only aggregation.byzantine beside it"});
  exclude(rows, backups, {asynchronous, searching, personal},
          "a backup continues from one model of a common round");
  exclude(rows, backups,
          {{"privacy.unit: member", [](facts f) { return f.options.privacy.protects_members(); }}},
          "the privacy ledger stays on the root's host");
  rows.push_back({{"objective.start", [](facts f) { return !f.options.start_point.empty(); }},
                  {"objective.kind: none", [](facts f) { return f.task_known() && !f.searches; }},
                  "nothing is searched for",
                  "remove it; --start-from gives a model its first parameters"});
  exclude(rows, majority, {asynchronous}, "asynchronous rounds never wait");
  rows.push_back(
      {majority,
       {"rounds.quorum of 0.5 or less", [](facts f) { return f.options.rounds.quorum <= 0.5; }},
       "until a host notices that others are gone, only the quorum stops it",
       "use a rounds.quorum above 0.5"});
}

}  // namespace
}  // namespace features

std::span<const incompatibility> rejected_combinations() {
  static const auto table = [] {
    std::vector<incompatibility> rows;
    modules().workload_rejections(rows);
    features::reject_with_clients(rows);
    features::reject_with_privacy(rows);
    modules().stage_rejections(rows);
    features::reject_rounds(rows);
    features::reject_particles(rows);
    features::reject_defences(rows);
    features::reject_trusted_node(rows);
    features::reject_attacks(rows);
    features::reject_federated_methods(rows);
    features::reject_exchange(rows);
    features::reject_shards(rows);
    features::reject_agents(rows);
    features::reject_devices(rows);
    features::reject_texts(rows);
    features::reject_operation(rows);
    return rows;
  }();
  return table;
}

}  // namespace starling::actors
