#include "actors/core/compatibility/idle_nodes.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <vector>

namespace starling::actors {

namespace {

/// The fewest updates with which an aggregation that lacks an idle source may close.
std::size_t fewest_updates_beside(const plan& run, std::vector<messages::node_id> idle) {
  const auto& graph = *run.graph;
  const auto& rounds = run.options.rounds;
  const bool tree = graph.aggregators() > 0;
  const bool random = graph.kind() == "gossip" || graph.kind() == "pairs";
  const auto is_idle = [&](messages::node_id member) {
    return std::ranges::binary_search(idle, member);
  };
  auto fewest = std::numeric_limits<std::size_t>::max();
  std::vector<messages::node_id> sources;
  for (auto i = static_cast<std::uint32_t>(tree ? graph.nodes() : 0); i < graph.members(); ++i) {
    if (is_idle({i})) continue;
    graph.sources({i}, {1}, sources);
    std::erase_if(sources, [&](auto other) {
      return other == graph.parent({i}) || run.roster().observes(other);
    });
    const auto lost = random ? std::min(idle.size(), sources.size())
                             : static_cast<std::size_t>(std::ranges::count_if(sources, is_idle));
    const auto all = sources.size() + (tree ? 0 : 1);
    if (lost == all)
      idle.push_back({i});  // its parent, which has a higher number, does not call it
    if (lost == 0 || lost == all) continue;
    const auto left =
        std::round(rounds.sample * static_cast<double>(all)) - static_cast<double>(lost);
    fewest = std::min(
        fewest, static_cast<std::size_t>(std::max(1.0, std::ceil(rounds.quorum * left - 1e-9))));
  }
  return fewest;
}

std::string shortage_in(const plan& run, messages::round_number round) {
  const auto& o = run.options;
  auto idle = run.roster().idle(round);
  std::erase_if(idle, [&](auto node) { return run.roster().observes(node); });
  if (idle.empty()) return {};
  const auto working = o.nodes - run.roster().observers() - idle.size();
  if (working == 0) return "no node would work";
  const auto rule = run.live.rules->at(round);
  const auto made = rule->make();
  if (made->needs_trusted() && o.aggregation.trusted &&
      std::ranges::count(idle, *o.aggregation.trusted) > 0)
    return rule->name + " would lack its trusted node";
  if (o.rounds.mode == round_mode::asynchronous) {
    if (run.graph->aggregators() == 0 || working >= o.rounds.buffer) return {};
    return std::to_string(working) + " working nodes would not fill rounds.buffer (" +
           std::to_string(o.rounds.buffer) + ")";
  }
  if (!rule->defends) return {};
  const auto f = rule->byzantine(o.nodes - run.roster().observers());
  const auto needed =
      std::max({2 * f + 1, made->contributions_min(f), made->traits().updates_to_compare});
  const auto fewest = fewest_updates_beside(run, std::move(idle));
  if (fewest >= needed) return {};
  return rule->name + " needs at least " + std::to_string(needed) +
         " updates, but some aggregation may get only " + std::to_string(fewest);
}

}  // namespace

std::string too_few_working(const plan& run, messages::round_number from) {
  const auto& o = run.options;
  std::set rounds{from};
  for (const auto& event : o.population.retire) rounds.insert(event.round);
  for (const auto& move : o.population.move) rounds.insert(move.round);
  for (const auto& change : run.live.rules->starts()) rounds.insert(change);
  for (const auto round : rounds) {
    if (round < from || round.value > o.rounds.max) continue;
    if (const auto why = shortage_in(run, round); !why.empty())
      return why + " in round " + std::to_string(round.value);
  }
  return {};
}

}  // namespace starling::actors
