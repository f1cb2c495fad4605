#include "actors/core/plan/bucket_layout.hpp"

#include <algorithm>
#include <limits>

namespace starling::actors {

aggregation::bucket_terms bucket_terms_of(const swarm_options& options) {
  const auto& given = options.secure_aggregation;
  const auto observers = std::min(options.nodes, round_roster(options).observers());
  aggregation::bucket_terms terms;
  terms.size = std::min(given.bucket_size.value_or(terms.size), options.nodes - observers);
  terms.size = std::max<std::size_t>(terms.size, 1);
  terms.colluders_max = given.colluders.value_or(terms.colluders_max);
  terms.threshold = given.threshold.value_or(
      aggregation::threshold_min(terms.size, terms.colluders_max).value_or(terms.size));
  return terms;
}

double noise_variance_share(const swarm_options& options) {
  if (!options.secure_aggregation.enabled || !options.privacy.shared_noise) return 1;
  const auto terms = bucket_terms_of(options);
  if (!aggregation::is_secure(terms)) return 1;
  return 1 / static_cast<double>(terms.threshold - terms.colluders_max);
}

bucket_layout::bucket_layout(const swarm_options& options, const topology& graph)
    : terms_(bucket_terms_of(options)) {
  groups_.group_of.assign(graph.nodes(), std::numeric_limits<std::uint32_t>::max());
  const round_roster roster(options);
  std::vector<messages::node_id> siblings;
  for (std::uint32_t i = 0; i < graph.nodes(); ++i) {
    const messages::node_id node{i};
    if (roster.observes(node)) continue;
    if (!siblings.empty() && graph.parent(node) != graph.parent(siblings.front())) {
      add_siblings(siblings);
      siblings.clear();
    }
    siblings.push_back(node);
  }
  if (!siblings.empty()) add_siblings(siblings);
  groups_.count = count();
}

void bucket_layout::add_siblings(std::span<const messages::node_id> nodes) {
  const auto first = members_.size();
  const auto buckets = (nodes.size() + terms_.size - 1) / terms_.size;
  members_.resize(first + buckets);
  per_aggregator_.push_back(buckets);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto bucket = first + i % buckets;
    groups_.group_of[nodes[i].value] = static_cast<std::uint32_t>(bucket);
    members_[bucket].push_back(nodes[i]);
  }
}

std::uint32_t bucket_layout::position_of(messages::node_id node) const {
  const auto mates = mates_of(node);
  return static_cast<std::uint32_t>(std::ranges::lower_bound(mates, node) - mates.begin());
}

aggregation::bucket_terms bucket_layout::terms(std::size_t bucket) const {
  auto own = terms_;
  own.size = members_[bucket].size();
  return own;
}

}  // namespace starling::actors
