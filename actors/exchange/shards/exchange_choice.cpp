#include "actors/exchange/shards/exchange_choice.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "actors/exchange/shards/shard_layout.hpp"

namespace starling::actors {

namespace {

/// `auto` shards if a host then sends at most this share of the full exchange's bytes.
constexpr double sharded_traffic_max = 0.75;

std::vector<std::shared_ptr<const rule_in_force>> scheduled_rules(const plan& run) {
  std::vector all{run.live.rules->at(messages::round_number{1})};
  for (const auto& change : run.options.aggregation.changes) {
    all.push_back(run.live.rules->at(change.round));
  }
  return all;
}

bool is_median_without_f(const rule_in_force& rule, std::size_t nodes) {
  return rule.name == "median" && rule.byzantine(nodes) == 0;
}

std::size_t most_lying_owners(const plan& run, std::size_t hosts) {
  std::size_t most = 0;
  for (const auto& rule : scheduled_rules(run)) {
    most = std::max(most, lying_owners_max(*rule, run.options.nodes, hosts));
  }
  return most;
}

/// Why `auto` keeps the full exchange although shards would work.
std::optional<std::string> why_shards_do_not_pay(const plan& run, const shard_layout& layout) {
  const auto& options = run.options;
  if (options.rounds.mode != round_mode::synchronous || options.rounds.quorum < 1) {
    return "these rounds do not wait for slow hosts, but a shard waits for its owner";
  }
  if (options.rounds.sample < 1) return "rounds.sample lets nodes rest, but owners cannot";
  if (layout.elements * sizeof(float) < sharded_bytes_min) return "an update is smaller than 1 MiB";
  for (const auto& rule : scheduled_rules(run)) {
    if (is_median_without_f(*rule, options.nodes)) {
      return "median withstands any Byzantine minority unless aggregation.byzantine is set";
    }
  }
  // In updates for each other host: a host sends its nodes' shards, and its results.
  const auto hosts = static_cast<double>(layout.hosts);
  const double full = static_cast<double>(options.nodes) / hosts;
  const double sharded = (full * static_cast<double>(layout.owners()) + 1) / hosts;
  if (sharded <= sharded_traffic_max * full) return std::nullopt;
  return "shards would save less than a quarter of the traffic between " +
         std::to_string(layout.hosts) + " hosts";
}

}  // namespace

std::optional<std::string> needs_whole_updates(const plan& run) {
  const auto& options = run.options;
  if (run.best_wins() || !std::holds_alternative<objective::none>(options.objective)) {
    return "the points of an objective are compared whole";
  }
  for (const auto& rule : scheduled_rules(run)) {
    if (!rule->make()->works_by_coordinate()) return rule->name + " needs whole updates";
  }
  if (options.aggregation.keeps_reputations()) {
    return "detectors and reputations need whole updates";
  }
  if (options.secure_aggregation.enabled) return "secure aggregation masks whole updates";
  if (options.aggregation.by_loss.drop > 0) return "aggregation.by_loss needs whole updates";
  if (!options.hosts.list.empty() && options.hosts.compression != "none") {
    return "hosts.compression applies to whole updates";
  }
  return std::nullopt;
}

std::optional<std::string> prevents_shards(const plan& run) {
  if (run.graph->kind() != "mesh") return "only in a mesh do all nodes aggregate the same updates";
  if (run.options.rounds.mode == round_mode::asynchronous) {
    return "asynchronous nodes have no common rounds";
  }
  if (run.votes()) return "voters check a model against whole updates";
  if (auto why = needs_whole_updates(run)) return why;
  const auto hosts = owner_nodes(run.options).size();
  const shard_layout layout{0, hosts, hosts == 0 ? 0 : most_lying_owners(run, hosts)};
  if (layout.owners() <= hosts) return std::nullopt;
  return "a shard needs 2f + 1 = " + std::to_string(layout.owners()) +
         " owners on different hosts, but only " + std::to_string(hosts) + " can own shards";
}

std::size_t lying_owners_max(const rule_in_force& rule, std::size_t nodes, std::size_t hosts) {
  if (rule.name == "mean") return 0;
  return is_median_without_f(rule, nodes) ? (hosts - 1) / 2 : rule.byzantine(nodes);
}

exchange_choice choose_exchange(const plan& run, std::size_t elements) {
  const auto mode = run.options.exchange.shards;
  if (mode == shard_mode::off) return {0, 0, "exchange.shards is off"};
  if (mode == shard_mode::automatic && run.options.hosts.list.empty()) {
    return {0, 0, "all nodes run in one process"};
  }
  if (auto why = prevents_shards(run)) return {0, 0, *std::move(why)};
  const auto hosts = owner_nodes(run.options).size();
  const shard_layout layout{elements == 0 ? sharded_bytes_min : elements, hosts,
                            most_lying_owners(run, hosts)};
  if (mode == shard_mode::on) return {layout.shards(), layout.owners(), "exchange.shards is on"};
  if (auto why = why_shards_do_not_pay(run, layout)) return {0, 0, *std::move(why)};
  return {layout.shards(), layout.owners(),
          elements == 0 ? "if an update has at least 1 MiB" : "it saves traffic"};
}

exchange_choice exchange_in(const plan& run, messages::round_number round, std::size_t elements) {
  auto choice = choose_exchange(run, elements);
  if (choice.shards == 0) return choice;
  if (run.options.exchange.shards == shard_mode::automatic && !run.home)
    return {0, 0, "all nodes run in one process"};
  const auto rule = run.live.rules->at(round);
  if (!rule->make()->works_by_coordinate()) return {0, 0, rule->name + " needs whole updates"};
  const auto hosts = owner_nodes(run.options).size();
  const auto needed =
      shard_layout{0, hosts, lying_owners_max(*rule, run.options.nodes, hosts)}.owners();
  // Owners that a later rule needs keep a server step's moments from the first round on.
  choice.owners = run.server ? std::max(choice.owners, needed) : needed;
  if (choice.owners > hosts) return {0, 0, "there are fewer than 2f + 1 hosts"};
  return choice;
}

std::string describe(const exchange_choice& choice) {
  if (choice.shards == 0) return "full (" + choice.reason + ")";
  const auto counted = [](std::size_t count, const std::string& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
  };
  return "sharded, " + counted(choice.shards, "shard") + " with " +
         counted(choice.owners, "owner") + " each (" + choice.reason + ")";
}

exchange_log::exchange_log(const plan& run) {
  run_->options = run.options;
  run_->graph = run.graph;
  run_->live = run.live;
  run_->dimension = run.dimension;
  run_->objective = run.objective;
  run_->home = run.home;
  run_->presence = run.presence;
  run_->counters = run.counters;
}

std::string exchange_log::after(messages::round_number round) {
  const auto elements = run_->fragments().size(round);
  const bool large = run_->home && elements * sizeof(float) >= sharded_bytes_min;
  if (!large && run_->counters->sharded_rounds == 0) return {};
  auto line = "exchange: " + describe(exchange_in(*run_, round, elements));
  return std::exchange(last_, line) == line ? std::string() : line;
}

}  // namespace starling::actors
