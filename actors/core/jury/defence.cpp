#include "actors/core/jury/defence.hpp"

#include <algorithm>
#include <cmath>

#include "actors/core/identity/run_identity.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "aggregation/catalogue/rules.hpp"

namespace starling::actors {

namespace {

struct defending_rule {
  std::shared_ptr<const rule_in_force> rule;
  std::size_t byzantine;
};

/// The rules of the run that are meant to withstand at least one node.
std::vector<defending_rule> defending_rules(const plan& run) {
  const auto& how = run.options.aggregation;
  auto schedule = how.changes;
  schedule.push_back({{1}, aggregation::rule_name(how.rule), {}, how.before});
  std::vector<defending_rule> found;
  for (const auto& entry : schedule) {
    const auto rule = run.live.rules->at(entry.round);
    const auto f = rule->byzantine(run.options.nodes - run.roster().observers());
    if (rule->defends && f > 0 && !run.live.terms.heard.empty()) found.push_back({rule, f});
  }
  return found;
}

/// How many Byzantine updates the smallest aggregation withstands.
std::size_t withstood_by_all(const plan& run, const rule_in_force& rule) {
  const auto fewest = *run.live.terms.heard.begin();
  return std::min((fewest - 1) / 2, byzantine_among(rule, *rule.make(), run.live.terms, fewest));
}

/// Between hosts, where a node's neighbours are fewer than the swarm, and the rule needs them all.
bool ends_with_silent_peer(const plan& run, const rule_in_force& rule, std::size_t updates) {
  const auto& o = run.options;
  return !o.hosts.list.empty() && run.graph->aggregators() == 0 && updates < o.nodes &&
         o.rounds.spares_silent_senders() && !o.secure_aggregation.enabled &&
         silent_senders_max(rule, *rule.make(), updates) == 0;
}

/// Peers make the swarm's model without the models of guests and observers. Empty if they can.
std::string swarm_model_warning(const plan& run) {
  const auto& hosts = run.options.hosts;
  const messages::round_number last{run.options.rounds.max};
  if (hosts.list.empty() || !hosts.agree_on_model || !combines_node_models(run)) return {};
  const auto nodes = nodes_of_sites(run.options);
  const auto f = run.live.rules->at(last)->byzantine(nodes);
  if (run.liars_tolerated(last) == 0 || nodes > 2 * f) return {};
  return "the hosts will agree on no model: it needs the models of " + std::to_string(2 * f + 1) +
         " nodes, and there are " + std::to_string(nodes) +
         " without guests and observers; lower aggregation.byzantine, or list more hosts";
}

/// The filter costs n² d, and many updates average out well enough without it.
constexpr std::size_t filtered_updates_max = 128;

/// Rounded up to three decimals.
std::string share_text(std::size_t part, std::size_t whole) {
  if (part >= whole) return "1";
  const auto thousandths = (1000 * part + whole - 1) / whole;
  auto text = std::to_string(static_cast<double>(thousandths) / 1000);
  return text.erase(text.find_last_not_of("0.") + 1);
}

/// Settings that together give every aggregation `needed` updates.
std::string settings_for_updates(const plan& run, std::size_t needed) {
  const auto& rounds = run.options.rounds;
  const auto count = std::to_string(needed);
  const auto kind = run.graph->kind();
  const auto most = *run.live.terms.heard.rbegin();
  const auto senders =
      run.groups ? run.groups->count : run.options.nodes - run.roster().observers();
  if (senders < needed)
    return run.groups ? "enough nodes for " + count + " buckets" : "swarm.nodes: " + count;
  if (rounds.mode == round_mode::asynchronous) {
    return kind == "star" ? "rounds.buffer: " + count : "rounds.mode: synchronous in a mesh";
  }
  const std::string quorum = rounds.quorum < 1 ? " with rounds.quorum: 1" : "";
  if (kind == "star" || kind == "mesh") {
    if (most >= needed) return "rounds.quorum: " + share_text(needed, most);
    return "rounds.sample: " + share_text(needed, senders) + quorum;
  }
  return (kind == "gossip" ? "topology.fanout: " + std::to_string(needed - 1)
                           : "topology.kind: star or mesh") +
         quorum + (rounds.sample < 1 ? " and rounds.sample: 1" : "");
}

}  // namespace

void choose_defence(plan& run) {
  auto& how = run.options.aggregation;
  if (!std::holds_alternative<rule::automatic>(how.rule)) return;
  const auto f = aggregation::byzantine_max(how, run.options.nodes - run.roster().observers());
  how.byzantine_ratio = 0;
  how.rule = rule::mean{};
  const auto& heard = run.live.terms.heard;
  if (f == 0 || heard.empty()) return;
  const auto needed = 2 * f + 1;
  if (const auto fewest = *heard.begin(); fewest < needed) {
    throw invalid_swarm("aggregation.byzantine",
                        "tolerating " + std::to_string(f) + " takes " + std::to_string(needed) +
                            " updates in every aggregation, and some may get only " +
                            std::to_string(fewest) + " (accepted: at most " +
                            std::to_string((fewest - 1) / 2) + "; or set " +
                            settings_for_updates(run, needed) + ")");
  }
  how.rule = rule::trimmed_mean{f};
  if (how.threat == threat::backdoor) {  // clipping would hide a backdoor from the filter
    how.rule = rule::covariance_filter{f};
    return;
  }
  const bool by_coordinate =
      run.options.exchange.shards == shard_mode::on || *heard.rbegin() > filtered_updates_max;
  if (by_coordinate || !how.before.empty()) return;
  // Of three updates the filter keeps the closest two, and an unchanged model is close to any
  // other.
  if (*heard.rbegin() == 3) {
    how.rule = rule::sign_guard{f};
    return;
  }
  how.before = {before::arc};
  how.rule = rule::covariance_filter{f};
}

std::size_t nodes_of_sites(const swarm_options& options) {
  std::size_t nodes = 0;
  for (const auto& host : options.hosts.list) nodes += host.is_site() ? host.nodes : 0;
  return nodes;
}

std::vector<std::string> defence_warnings(const plan& run) {
  const auto& terms = run.live.terms;
  std::vector<std::string> warnings;
  for (const auto& [rule, f] : defending_rules(run)) {
    const auto fewest = *terms.heard.begin();
    const auto withstood = withstood_by_all(run, *rule);
    auto text = rule->name + " cannot withstand " + std::to_string(f) + " Byzantine " +
                (f == 1 ? "node" : "nodes");
    if (rule->make()->traits().unbounded) {
      text += ": it averages whatever passes its filter, so their influence has no bound";
    } else if (withstood < f) {
      text += " here: an aggregation of " + std::to_string(fewest) + " updates withstands only " +
              std::to_string(withstood);
    } else {
      continue;
    }
    warnings.push_back(text + "; set only aggregation.byzantine, and Starling chooses a defence");
  }
  return warnings;
}

std::vector<std::string> defence_warnings_on_hosts(const plan& run) {
  std::vector<std::string> warnings;
  for (const auto& [rule, f] : defending_rules(run)) {
    const auto fewest = *run.live.terms.heard.begin();
    if (rule->make()->traits().unbounded || withstood_by_all(run, *rule) < f ||
        !ends_with_silent_peer(run, *rule, fewest))
      continue;
    warnings.push_back("a node that stays silent on a connected host ends this run: " + rule->name +
                       " needs all " + std::to_string(fewest) +
                       " updates that a node gets; use a mesh, a star, or gossip with "
                       "topology.fanout: " +
                       std::to_string(3 * f));
  }
  if (auto text = swarm_model_warning(run); !text.empty()) warnings.push_back(std::move(text));
  return warnings;
}

}  // namespace starling::actors
