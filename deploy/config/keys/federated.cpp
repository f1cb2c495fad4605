#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"

// What federated learning adds: to a strategy, to a rule, and between the two.

namespace starling::deploy {

namespace {

/// YAML 1.1 libraries read `on` and `off` as booleans, and write them back as such.
value<shard_mode> shard_modes() {
  return one_of<shard_mode>({{"auto", shard_mode::automatic},
                             {"on", shard_mode::on},
                             {"off", shard_mode::off},
                             {"true", shard_mode::on},
                             {"false", shard_mode::off}});
}

struct personal_names {
  auto operator()(auto& s) const -> decltype(&s.work.personal) { return &s.work.personal; }
  auto* operator()(strategy::process& s) const { return &s.personal; }
};

}  // namespace

std::vector<key> federated_strategy_keys() {
  constexpr auto member = &swarm_options::strategy;
  return {held_key({"strategy.alpha", set_by::anybody, hold::on_resume, scope::training},
                   real<float>({0, float_max, true}), "The weight of FedDyn's regulariser.", member,
                   [](auto& s) -> decltype(&s.alpha) { return &s.alpha; }),
          held_key({"strategy.sharded", set_by::request, hold::on_resume, scope::training}, flag(),
                   "Keep one copy of the optimizer's moments for all nodes instead of one per "
                   "node. Requires `local_steps: 1`.",
                   member, [](auto& s) -> decltype(&s.sharded) { return &s.sharded; }),
          held_key(
              {"strategy.local_steps_max", set_by::anybody, hold::on_resume, scope::training},
              whole<std::size_t>(0, count_max),
              "If not 0, the number of local steps adapts between `local_steps` and this value: it "
              "grows while updates agree and shrinks when they diverge.",
              member,
              [](auto& s) -> decltype(&s.work.local_steps_max) { return &s.work.local_steps_max; }),
          held_key({"strategy.personal", set_by::anybody, hold::all_hosts, scope::training},
                   list(text(256, false), 0, 1'000),
                   "Substrings of parameter names. Each node trains the matching parameters "
                   "locally and never sends them (FedPer, FedBN). For PyTorch, `type:BatchNorm` "
                   "names layers by their class.",
                   member, personal_names()),
          held_key({"strategy.ditto", set_by::request, hold::on_resume, scope::training},
                   real<float>({0, float_max}),
                   "Ditto's lambda. If not 0, each node also trains a personal model, regularised "
                   "towards the global model with this weight.",
                   member, [](auto& s) -> decltype(&s.work.ditto) { return &s.work.ditto; })};
}

std::vector<key> by_loss_keys() {
  return {
      make_key({"aggregation.by_loss.drop", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(0, nodes_max),
               "The number of updates with the highest loss to exclude before the rule runs. 0 "
               "disables the filter.",
               [](auto& o) { return &o.aggregation.by_loss.drop; }),
      make_key({"aggregation.by_loss.examples", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(1, count_max),
               "The number of held-out examples on which each update is evaluated, sampled in each "
               "round.",
               [](auto& o) { return &o.aggregation.by_loss.examples; }),
      make_key({"aggregation.by_loss.step", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, 1, true}),
               "The fraction of an update that is applied for the evaluation.",
               [](auto& o) { return &o.aggregation.by_loss.step; }),
      make_key({"aggregation.by_loss.penalty", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, float_max}),
               "Zeno's rho: the weight of the update's squared norm, which is added to the loss.",
               [](auto& o) { return &o.aggregation.by_loss.penalty; }),
      make_key(
          {"aggregation.by_loss.leave_one_out", set_by::anybody, hold::all_hosts, scope::training},
          flag(),
          "Evaluate the mean of all other updates instead of each update itself. Suits few "
          "nodes with non-IID data.",
          [](auto& o) { return &o.aggregation.by_loss.leave_one_out; })};
}

std::vector<key> server_keys() {
  constexpr auto member = [](swarm_options& o) -> server::options& { return o.server.step; };
  const auto decay = real<float>({0, 1, false, true});
  return {
      choice_key<server::options>(
          {"server.kind", set_by::anybody, hold::all_hosts, scope::training},
          "The server optimizer. Its pseudo-gradient is the aggregate minus the current model.",
          [](swarm_options& o) { return &o.server.step; },
          kind<server::plain>{"plain", "federated averaging (FedAvg)"},
          kind<server::heavy_ball>{"momentum", "server momentum (FedAvgM)"},
          kind<server::nesterov>{"nesterov", "Nesterov momentum, the outer optimizer of DiLoCo"},
          kind<server::adagrad>{"adagrad", "FedAdagrad"}, kind<server::adam>{"adam", "FedAdam"},
          kind<server::yogi>{"yogi", "FedYogi"}),
      held_key({"server.learning_rate", set_by::anybody, hold::all_hosts, scope::training},
               real<float>({0, float_max, true}), "The server learning rate.", member,
               [](auto& s) { return &s.learning_rate; }),
      held_key({"server.momentum", set_by::anybody, hold::all_hosts, scope::training}, decay,
               "The momentum factor.", member,
               [](auto& s) -> decltype(&s.momentum) { return &s.momentum; }),
      held_key({"server.beta1", set_by::anybody, hold::all_hosts, scope::training}, decay,
               "The decay rate of the first moment estimate.", member,
               [](auto& s) -> decltype(&s.beta1) { return &s.beta1; }),
      held_key({"server.beta2", set_by::anybody, hold::all_hosts, scope::training}, decay,
               "The decay rate of the second moment estimate.", member,
               [](auto& s) -> decltype(&s.beta2) { return &s.beta2; }),
      held_key({"server.epsilon", set_by::anybody, hold::all_hosts, scope::training},
               real<float>({0, 1, true}),
               "The adaptivity parameter (tau). Larger values make the step less adaptive.", member,
               [](auto& s) -> decltype(&s.epsilon) { return &s.epsilon; }),
      make_key(
          {"server.every_level", set_by::anybody, hold::all_hosts, scope::training}, flag(),
          "In a hierarchy, apply the server step at every aggregator instead of only at the root.",
          [](auto& o) { return &o.server.every_level; })};
}

std::vector<key> exchange_keys() {
  return {make_key({"exchange.fragments", set_by::anybody, hold::all_hosts, scope::training},
                   whole<std::size_t>(1, 10'000),
                   "Split the model into this many fragments and send one per round.",
                   [](auto& o) { return &o.exchange.fragments; }),
          make_key({"exchange.overlap", set_by::anybody, hold::on_resume, scope::training}, flag(),
                   "Overlap communication with training: a node keeps training while its update is "
                   "in transit.",
                   [](auto& o) { return &o.exchange.overlap; }),
          make_key({"exchange.flush", set_by::anybody, hold::on_resume, scope::training},
                   or_word(flag(), "auto", "auto, true, false"),
                   "With `overlap`: round `rounds.max` trains before it sends, so that no training "
                   "is lost. A run that is extended later then differs from one that was planned "
                   "so long. `auto` is true.",
                   [](auto& o) { return &o.exchange.flush; }),
          make_key({"exchange.send_ahead", set_by::file, hold::free, scope::training}, flag(),
                   "The root of a star returns ranges of a large model while updates still arrive, "
                   "which is faster on slow links. If a node then drops out, the others can infer "
                   "part of its update.",
                   [](auto& o) { return &o.exchange.send_ahead; }),
          make_key({"exchange.shards", set_by::anybody, hold::on_resume, scope::training},
                   shard_modes(),
                   "Aggregate updates shard by shard. In a mesh each host then receives only the "
                   "shards that it owns, and the root of a star fetches one range at a time. "
                   "`auto` does so between hosts if the rule works by coordinate, the model is "
                   "large enough.",
                   [](auto& o) { return &o.exchange.shards; }),
          make_key({"exchange.compression", set_by::anybody, hold::on_resume, scope::training},
                   text(128, false),
                   "In a star or hierarchy, the compression chain for updates sent to the "
                   "aggregator, such as `top_k:0.05+int4`. The compression error is added to the "
                   "next update (error feedback).",
                   [](auto& o) { return &o.exchange.compression; }),
          make_key({"exchange.compression_down", set_by::anybody, hold::on_resume, scope::training},
                   text(128, false),
                   "In a star or hierarchy, the compression chain for the model changes that "
                   "the root sends, with error feedback. `none` sends whole models. `auto` uses "
                   "`exchange.compression` with four times its fraction, if that saves traffic.",
                   [](auto& o) { return &o.exchange.compression_down; })};
}

}  // namespace starling::deploy
