#include "deploy/python/run/describe_driver.hpp"

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string>
#include <variant>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/key.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling::python {

namespace {

std::vector<std::size_t> node_range(std::size_t first, std::size_t count) {
  std::vector<std::size_t> nodes(count);
  std::iota(nodes.begin(), nodes.end(), first);
  return nodes;
}

std::vector<std::size_t> local_nodes(const swarm_options& options, const std::string& name) {
  if (options.program.enabled()) return {};  // no client trains
  if (name.empty()) return node_range(0, options.nodes);
  const auto& hosts = options.hosts.list;
  if (hosts.empty())
    throw invalid_swarm("hosts.list", "there is no host '" + name + "': it is empty");
  std::size_t total = 0;
  std::string names;
  for (const auto& host : hosts) {
    total += host.nodes;
    names += (names.empty() ? "" : ", ") + host.name;
  }
  if (total != options.nodes) {
    throw invalid_swarm("hosts.list", "the hosts have " + std::to_string(total) +
                                          " nodes, and swarm.nodes is " +
                                          std::to_string(options.nodes));
  }
  std::size_t first = 0;
  for (const auto& host : hosts) {
    if (host.name == name) return node_range(first, host.nodes);
    first += host.nodes;
  }
  throw invalid_swarm("--as", "no host '" + name + "' (accepted: " + names + ")");
}

std::vector<std::size_t> adversaries_of(const swarm_options& options) {
  std::vector<std::size_t> listed;
  for (const auto node : options.adversaries.nodes) listed.push_back(node.value);
  if (!listed.empty()) return listed;
  const auto count = options.adversaries.count;
  if (count < options.nodes) return node_range(options.nodes - count, count);
  throw invalid_swarm("adversaries.count",
                      "of " + std::to_string(options.nodes) + " nodes at least one must be honest");
}

std::string value_of_key(const swarm_options& options, const char* path) {
  return deploy::find_key(path)->write(options).value_or("");
}

/// The first setting with which a round's result is not the exact mean of all nodes' updates,
/// weighted by their examples; or empty.
std::string obstacle_to_exact_mean(const swarm_options& options) {
  const auto& how = options.aggregation;
  const auto& exchange = options.exchange;
  const auto* plain = std::get_if<server::plain>(&options.server.step);
  const bool all_hear_all = std::holds_alternative<topology::star>(options.topology) ||
                            std::holds_alternative<topology::mesh>(options.topology) ||
                            std::holds_alternative<topology::hierarchical>(options.topology);
  if (!all_hear_all && options.nodes > 1) return "topology.kind";
  if (options.rounds.mode != round_mode::synchronous) return "rounds.mode";
  if (options.rounds.sample < 1) return "rounds.sample";
  if (options.rounds.quorum < 1) return "rounds.quorum";
  if (!aggregation::traits_of(how.rule).is_plain_mean) return "aggregation.rule";
  if (!how.before.empty()) return "aggregation.before";
  if (!how.changes.empty()) return "aggregation.changes";
  if (how.keeps_reputations()) return "aggregation.reputation";
  if (how.by_loss.drop > 0) return "aggregation.by_loss";
  if (!how.weights.samples) return "aggregation.weights.samples";
  if (plain == nullptr) return "server.kind";
  if (plain->learning_rate != 1) return "server.learning_rate";
  if (exchange.fragments > 1) return "exchange.fragments";
  if (exchange.overlap) return "exchange.overlap";
  if (exchange.compression != "none") return "exchange.compression";
  if (exchange.compression_down != "auto" && exchange.compression_down != "none")
    return "exchange.compression_down";
  if (!options.hosts.list.empty() && options.hosts.compression != "none")
    return "hosts.compression";
  if (options.privacy.enabled()) return "privacy.epsilon";
  if (options.secure_aggregation.enabled) return "secure_aggregation.enabled";
  return {};
}

}  // namespace

bool has_model_section(const deploy::swarm_file& file) {
  return file.positions.contains("model") || file.positions.contains("model.kind");
}

object description_of(const deploy::swarm_file& file, const std::string& host) {
  const auto& options = file.options;
  const auto* fedprox = std::get_if<strategy::fedprox>(&options.strategy);
  std::vector<std::string> keys_set;
  for (const auto& [path, position] : file.positions) {
    if (deploy::find_key(path) != nullptr) keys_set.push_back(path);
  }
  std::vector<std::string> hosts;
  for (const auto& one : options.hosts.list) hosts.push_back(one.name);

  auto out = object::dict();
  out.set("nodes", options.nodes);
  out.set("local_nodes", local_nodes(options, host));
  out.set("adversaries", adversaries_of(options));
  out.set("rounds", options.last_round());
  out.set("evaluations", options.search.evaluations);
  out.set("constraints", options.search.constraints);
  out.set("seed", options.seed);
  out.set("names_model", has_model_section(file));
  out.set("strategy", value_of_key(options, "strategy.kind"));
  out.set("mu", fedprox != nullptr ? static_cast<double>(fedprox->mu) : 0.0);
  out.set("attack", value_of_key(options, "adversaries.attack"));
  out.set("private", options.privacy.enabled());
  out.set("checkpoints", options.checkpoint.every > 0);
  if (const auto* named = std::get_if<environment::gymnasium>(&options.environment)) {
    out.set("gymnasium", tuple_of(named->id, named->max_steps, named->kwargs));
  }
  out.set("keys_set", keys_set);
  out.set("private_rows", options.privacy.protects_rows());
  out.set("quorum", options.rounds.quorum);
  out.set("sample", options.rounds.sample);
  out.set("mode", value_of_key(options, "rounds.mode"));
  out.set("topology", value_of_key(options, "topology.kind"));
  out.set("byzantine", aggregation::byzantine_max(options.aggregation.rule));
  out.set("weighs_examples", options.aggregation.weights.samples);
  out.set("obstacle_to_exact_mean", obstacle_to_exact_mean(options));
  out.set("script", options.script.enabled());
  out.set("alone", options.evaluation.alone);
  const auto how = optimizers::local_optimizer(options.strategy);
  out.set("personal", how ? optimizers::work_of(*how).personal : std::vector<std::string>());
  out.set("hosts", hosts);
  out.set("host", host);
  out.set("cores", optimizers::usable_cores());
  return out;
}

}  // namespace starling::python
