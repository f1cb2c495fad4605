#include "actors/core/plan/swarm_options.hpp"

#include <algorithm>

namespace starling::actors {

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
