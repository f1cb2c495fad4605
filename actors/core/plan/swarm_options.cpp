#include "actors/core/plan/swarm_options.hpp"

#include <algorithm>

namespace starling::actors {

const char* key_for_islands(const swarm_options& options) {
  const auto* gossip = std::get_if<starling::topology::gossip>(&options.topology);
  const bool is_default = gossip != nullptr && !gossip->pull && !gossip->adaptive &&
                          gossip->fanout == starling::topology::gossip{}.fanout;
  if (options.own.contains("topology") ||
      (!is_default && !std::holds_alternative<starling::topology::star>(options.topology)))
    return "topology.kind";
  if (!options.population.spawn.empty()) return "population.spawn";
  if (!options.population.retire.empty()) return "population.retire";
  if (!options.population.move.empty()) return "population.move";
  if (options.rounds.sample < 1) return "rounds.sample";
  if (options.faults.absent > 0) return "faults.absent";
  if (!options.faults.absences.empty()) return "faults.absences";
  if (options.aggregation.keeps_reputations()) return "aggregation.reputation";
  if (!options.aggregation.changes.empty()) return "aggregation.changes";
  if (options.hosts.sparse) return "hosts.sparse";
  const auto only_observes = [](const auto& host) { return host.role == host_role::observer; };
  return std::ranges::any_of(options.hosts.list, only_observes) ? "hosts.list" : nullptr;
}

bool is_adversary(const swarm_options& options, messages::node_id member) {
  const auto& listed = options.adversaries.nodes;
  if (!listed.empty()) return std::ranges::find(listed, member) != listed.end();
  return member.value < options.nodes && member.value + options.adversaries.count >= options.nodes;
}

std::size_t place_among_nodes(const swarm_options& options, messages::node_id node) {
  const auto& listed = options.adversaries.nodes;
  if (listed.empty()) return node.value;
  const auto before = static_cast<std::size_t>(
      std::ranges::count_if(listed, [node](auto other) { return other < node; }));
  return is_adversary(options, node) ? options.nodes - listed.size() + before : node.value - before;
}

messages::node_id node_at_place(const swarm_options& options, std::size_t place) {
  auto listed = options.adversaries.nodes;
  std::sort(listed.begin(), listed.end());
  const auto honest = options.nodes - listed.size();
  if (place >= honest) return listed.at(place - honest);
  for (const auto other : listed) place += other.value <= place ? 1 : 0;
  return {static_cast<std::uint32_t>(place)};
}

bool claims_falsely(const swarm_options& options, messages::node_id member, false_claim what,
                    messages::round_number round) {
  const auto& all = options.adversaries;
  return std::ranges::count(all.claims, what) > 0 && round >= all.from_round &&
         is_adversary(options, member);
}

}  // namespace starling::actors
