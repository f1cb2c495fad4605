#include "actors/core/plan/quorum.hpp"

#include <algorithm>
#include <numeric>

#include "actors/core/plan/swarm_options.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

std::size_t weighted_quorum::total() const {
  return std::accumulate(weights.begin(), weights.end(), unlisted);
}

std::size_t weighted_quorum::weight_of(const member_set& members) const {
  STARLING_ASSERT(members.size() >= weights.size(), "a set does not cover a quorum's members");
  std::size_t sum = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) sum += members[i] ? weights[i] : 0;
  return sum;
}

bool weighted_quorum::is_met(const member_set& present) const {
  constexpr double rounding = 1e-9;
  const auto there = weight_of(present);
  if (share) return static_cast<double>(there) >= *share * static_cast<double>(total()) - rounding;
  if (2 * there != total() + byzantine) return there >= needed();
  if (tie != tie_rule::first_member) return tie == tie_rule::passes;
  const auto first = std::ranges::find_if(weights, [](std::size_t one) { return one > 0; });
  return first == weights.end() || present[static_cast<std::size_t>(first - weights.begin())];
}

bool weighted_quorum::is_met_without(const member_set& present, const member_set& rejected) const {
  if (weight_of(present) < needed()) return is_met(present);
  auto others = *this;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (rejected[i] && !present[i]) others.weights[i] = 0;
  }
  return others.is_met(present);
}

weighted_quorum majority_of_hosts(const swarm_options& options,
                                  const std::vector<std::optional<std::size_t>>& nodes) {
  const bool votes = options.coordination.mode == coordination_mode::vote;
  weighted_quorum majority;
  majority.weights.reserve(nodes.size());
  for (const auto& one : nodes)
    majority.weights.push_back(votes ? one.value_or(0) : std::size_t{one.has_value()});
  const auto voters = std::max<std::size_t>(majority.total(), 1);
  if (votes) majority.byzantine = options.coordination.byzantine.value_or((voters - 1) / 3);
  return majority;
}

weighted_quorum majority_of_hosts(const swarm_options& options) {
  std::vector<std::optional<std::size_t>> nodes;
  nodes.reserve(options.hosts.list.size());
  for (const auto& host : options.hosts.list)
    nodes.push_back(host.is_seat() ? std::nullopt : std::optional<std::size_t>(host.nodes));
  return majority_of_hosts(options, nodes);
}

}  // namespace starling::actors
