#include "actors/core/compatibility/rule_limits.hpp"

#include <algorithm>
#include <cmath>
#include <format>
#include <initializer_list>
#include <memory>
#include <set>
#include <string>

#include "actors/core/compatibility/idle_nodes.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "aggregation/detection/detector.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

namespace {

/// A rule of the run, and the section of the swarm file that names it.
struct scheduled_rule {
  std::string section;
  std::shared_ptr<const rule_in_force> rule;
};

std::vector<scheduled_rule> scheduled_rules(const plan& run) {
  std::vector<scheduled_rule> all{{"aggregation", run.live.rules->at(round_number{1})}};
  for (const auto& change : run.options.aggregation.changes) {
    all.push_back({"aggregation.changes[" + std::to_string(all.size() - 1) + "]",
                   run.live.rules->at(change.round)});
  }
  return all;
}

/// With secure aggregation, each bucket is one update to the aggregator above it.
std::vector<std::size_t> rows_expected(const plan& run) {
  auto all = updates_expected(*run.graph, round_roster(run.options));
  if (!run.buckets) return all;
  auto rows = run.buckets->per_aggregator();
  const auto nodes = static_cast<std::uint32_t>(run.graph->nodes());
  const auto last = run.graph->parent({nodes - 1});
  for (auto i = last ? last->value - nodes + 1 : all.size(); i < all.size(); ++i) {
    rows.push_back(all[i]);
  }
  return rows;
}

/// With how many updates any node may have to aggregate a round.
std::set<std::size_t> update_counts(const plan& run) {
  const auto& graph = *run.graph;
  const auto& o = run.options;
  const auto& rounds = o.rounds;
  const round_roster roster(o);
  const auto contributors = graph.nodes() - roster.observers();
  const bool async = rounds.mode == round_mode::asynchronous;
  if (async && graph.aggregators() > 0) return {std::min(rounds.buffer, contributors)};
  const auto drawn_of = [&](std::size_t all) {
    const auto drawn = std::llround(rounds.sample * static_cast<double>(all));
    return std::clamp<std::size_t>(static_cast<std::size_t>(drawn), 1, all);
  };
  const auto quorum_of = [&](std::size_t expected) {
    const double share = rounds.quorum * static_cast<double>(expected);
    return std::max<std::size_t>(1, static_cast<std::size_t>(std::ceil(share - 1e-9)));
  };
  std::set<std::size_t> counts;
  const auto all = rows_expected(run);
  for (const std::size_t expected : std::set(all.begin(), all.end())) {
    if (expected == 0) continue;  // it receives nothing, and aggregates nothing
    const auto fewest = async ? 1 : quorum_of(drawn_of(expected));
    const auto most = std::min(expected, drawn_of(run.groups ? run.groups->count : graph.nodes()));
    for (std::size_t n = fewest; n <= most; ++n) counts.insert(counts.end(), n);
  }
  return counts;
}

/// Names the setting that keeps aggregations small, and how to make them larger.
void name_size_limit(const swarm_facts& facts, conflict& found) {
  const auto& o = facts.options;
  if (facts.run.buckets) {
    found.other = "secure_aggregation.enabled, where each bucket is one update";
    found.remedy = "use more nodes, or a smaller secure_aggregation.bucket_size";
  } else if (facts.asynchronous && facts.tree && o.rounds.buffer < o.nodes) {
    found.other = "rounds.buffer: " + std::to_string(o.rounds.buffer);
    found.remedy = "raise rounds.buffer, or use rounds.mode: synchronous";
  } else if (updates_max(facts) <
             std::ranges::max(updates_expected(*facts.run.graph, round_roster(o)))) {
    found.other = "rounds.sample below 1";
    found.remedy = "raise rounds.sample";
  } else {
    found.other = "topology.kind: " + std::string(facts.run.graph->kind()) +
                  " and swarm.nodes: " + std::to_string(o.nodes);
    found.remedy = "use more nodes, or a topology in which a node receives more updates";
  }
}

bool lacks_updates(const swarm_facts& facts, std::size_t minimum, conflict& found) {
  const auto most = updates_max(facts);
  if (most >= minimum) return false;
  name_size_limit(facts, found);
  found.reason_names_setting = true;
  found.reason = found.setting + " needs at least " + std::to_string(minimum) +
                 " updates, but gets only " + std::to_string(most) + " with " + found.other;
  return true;
}

/// Names what a rule's n ≥ … fails on: the smallest aggregation, or the size of all.
void name_smallest_aggregation(const swarm_facts& facts, conflict& found) {
  name_size_limit(facts, found);
  if (facts.asynchronous && !facts.tree) {
    found.other = "rounds.mode: asynchronous";
    found.remedy = "use synchronous rounds, or a star with a large rounds.buffer";
  } else if (!facts.asynchronous && facts.options.rounds.quorum < 1) {
    found.other += " and rounds.quorum below 1";
    found.remedy = "raise rounds.quorum, " + found.remedy;
  }
  found.remedy = "lower " + found.key + ", " + found.remedy;
}

}  // namespace

std::vector<std::size_t> updates_expected(const topology& graph, const round_roster& roster) {
  std::vector<std::size_t> expected;
  std::vector<node_id> heard;
  const bool tree = graph.aggregators() > 0;
  const std::size_t first = tree ? graph.nodes() : 0;
  const std::size_t last = tree ? graph.members() : graph.nodes();
  for (std::size_t i = first; i < last; ++i) {
    const node_id member{static_cast<std::uint32_t>(i)};
    graph.sources(member, round_number{1}, heard);
    if (tree && graph.parent(member)) std::erase(heard, *graph.parent(member));
    std::erase_if(heard, [&](node_id m) { return roster.observes(m); });
    expected.push_back(heard.size() + (tree || roster.observes(member) ? 0 : 1));
    if (graph.nodes() > 100'000) break;  // only generated graphs get that large: they are regular
    if (graph.kind() == "gossip" && roster.observers() == 0) break;  // the same for all nodes
  }
  return expected;
}

rule_terms terms_of(const plan& run) {
  const auto& o = run.options.aggregation;
  rule_terms terms;
  terms.heard = update_counts(run);
  terms.whole = terms.heard == std::set{run.graph->nodes() - run.roster().observers()};
  terms.trusting = o.trusted || run.graph->aggregators() == 0;
  if (o.weights.reputation) terms.weighed_by = "aggregation.weights.reputation";
  if (o.weights.topology) terms.weighed_by = "aggregation.weights.topology";
  return terms;
}

std::size_t updates_max(const swarm_facts& facts) {
  const auto& counts = facts.run.live.terms.heard;
  return counts.empty() ? 0 : *counts.rbegin();
}

bool rule_precondition_fails(const swarm_facts& facts, conflict& found) {
  const bool ratio = facts.options.aggregation.byzantine_ratio > 0;
  for (const auto& [section, rule] : scheduled_rules(facts.run)) {
    std::string key = section;
    key += ratio && section == "aggregation" ? ".byzantine_ratio" : ".byzantine";
    const auto unfit = refuse_rule(*rule, facts.run.live.terms, key);
    if (!unfit) continue;
    found.key = unfit->key;
    found.reason_names_setting = true;
    found.reason = unfit->why;
    if (unfit->key == key) {
      name_smallest_aggregation(facts, found);
      found.reason += ", given " + found.other;
    } else if (unfit->key == "aggregation.trusted") {
      found.other = "topology.kind: star or hierarchical";
      found.remedy = "set aggregation.trusted to that node's number, or use another topology.kind";
    } else {
      found.other = unfit->key;
      found.remedy = "change aggregation.rule, or remove " + unfit->key;
    }
    return true;
  }
  return false;
}

bool rule_cannot_compare(const swarm_facts& facts, conflict& found) {
  for (const auto& one : scheduled_rules(facts.run)) {
    found.key = one.section + ".rule";
    found.setting = one.rule->name;
    if (!lacks_updates(facts, one.rule->make()->traits().updates_to_compare, found)) continue;
    if (facts.uses_step(before::bucketing)) found.remedy.insert(0, "lower aggregation.bucket, ");
    return true;
  }
  return false;
}

bool rule_excludes_nobody(const swarm_facts& facts, conflict& found) {
  for (const auto& one : scheduled_rules(facts.run)) {
    const bool needs_f = one.rule->make()->traits().needs_byzantine;
    if (!needs_f || one.rule->byzantine(updates_max(facts)) > 0) continue;
    found.setting = one.section + ".rule: ";
    found.setting += one.rule->name;
    return true;
  }
  return false;
}

void require_progress(const plan& run) {
  if (const auto why = too_few_working(run, {1}); !why.empty()) {
    throw invalid_swarm("population",
                        why + "\nhint: keep more nodes working, or lower aggregation.byzantine");
  }
  const auto quorum = run.options.rounds.quorum;
  if (!run.votes() || quorum >= 1) return;
  if (!std::holds_alternative<server::plain>(run.options.server.step)) {
    throw invalid_swarm(
        "rounds.quorum",
        "below 1, the voters' server optimizers follow different updates, so the "
        "voters may never agree\nhint: set rounds.quorum: 1, or remove server.kind");
  }
  if (quorum > 0.5) return;
  throw invalid_swarm(
      "rounds.quorum",
      "at 0.5 or less, voters may have no update in common, and never agree\n"
      "hint: set a quorum above 0.5; the vote needs over two thirds of them anyway");
}

void require_byzantine_count(const swarm_facts& facts) {
  conflict found;
  if (!rule_excludes_nobody(facts, found)) return;
  const auto& how = facts.options.aggregation;
  const char* key =
      how.byzantine_ratio > 0 ? "aggregation.byzantine_ratio" : "aggregation.byzantine";
  throw invalid_swarm(
      key,
      std::format(
          "{}{} excludes f updates, and f is 0, so it would withstand no attacker\nhint: {}",
          found.setting, how.before.empty() ? "" : " with aggregation.before",
          how.byzantine_ratio > 0
              ? "raise aggregation.byzantine_ratio, or set aggregation.byzantine instead"
              : "set aggregation.byzantine to the number of Byzantine nodes to withstand, or use "
                "aggregation.rule: mean"),
      {run_cause::bad_setting, key});
}

bool rule_mixes_points(const swarm_facts& facts, conflict& found) {
  for (const auto& [section, rule] : scheduled_rules(facts.run)) {
    if (rule->make()->chooses_by_score()) continue;
    found.key = section + ".rule";
    found.setting = found.key;
    found.setting.append(": ").append(rule->name);
    return true;
  }
  return false;
}

bool detector_cannot_compare(const swarm_facts& facts, conflict& found) {
  const auto detector = aggregation::make_detector(facts.options.aggregation.detect);
  return detector && lacks_updates(facts, detector->rows_min(), found);
}

bool no_update_to_spare(const swarm_facts& facts, conflict& found) {
  const auto rule = facts.run.live.rules->at(round_number{1});
  const auto needed = rule->make()->contributions_min(rule->byzantine(updates_max(facts)));
  return lacks_updates(facts, needed + 1, found);
}

template <std::size_t Minimum>
bool fewer_updates_than(const swarm_facts& facts, conflict& found) {
  return lacks_updates(facts, Minimum, found);
}
template bool fewer_updates_than<2>(const swarm_facts&, conflict&);
template bool fewer_updates_than<3>(const swarm_facts&, conflict&);

bool any_rule(const swarm_facts& facts, bool (aggregation::rule::*property)() const) {
  return std::ranges::any_of(scheduled_rules(facts.run), [property](const scheduled_rule& one) {
    const auto made = one.rule->make();
    return ((*made).*property)();
  });
}

}  // namespace starling::actors
