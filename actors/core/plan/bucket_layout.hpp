#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "actors/core/plan/round_roster.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "aggregation/secure/bucket_terms.hpp"

namespace starling::actors {

/// Among the notes of a checkpoint whose run has `plan::weighted_sums`.
inline constexpr const char* weighted_sums_note = "weighted sums";

/// Returns s, t and c of a swarm with their defaults filled in. They need not be secure.
[[nodiscard]] aggregation::bucket_terms bucket_terms_of(const swarm_options& options);

/// Returns the share of the noise variance that each node adds: 1 / (t - c) with shared noise in
/// secure sums, and 1 otherwise.
[[nodiscard]] double noise_variance_share(const swarm_options& options);

/// The fixed buckets of a swarm. Every host derives the same from the swarm file.
///
/// The nodes that report to one aggregator, or all nodes of a mesh, form as few buckets as their
/// size allows. The i-th of them joins bucket i modulo their number, so that neighbours, such as
/// the nodes of one host, are in different buckets. Observers are in none.
class bucket_layout {
 public:
  bucket_layout(const swarm_options& options, const topology& graph);

  [[nodiscard]] std::size_t count() const { return members_.size(); }
  /// Ascending.
  [[nodiscard]] std::span<const messages::node_id> members(std::size_t bucket) const {
    return members_[bucket];
  }
  /// Whether `member` is a node that belongs to a bucket.
  [[nodiscard]] bool contains(messages::node_id member) const {
    return member.value < groups_.group_of.size() && groups_.group_of[member.value] < count();
  }
  /// This and the next two require `contains(node)`.
  [[nodiscard]] std::uint32_t bucket_of(messages::node_id node) const {
    return groups_.group_of[node.value];
  }
  [[nodiscard]] std::uint32_t position_of(messages::node_id node) const;
  /// The members of its bucket, itself included.
  [[nodiscard]] std::span<const messages::node_id> mates_of(messages::node_id node) const {
    return members(bucket_of(node));
  }
  /// The terms of the swarm, with this bucket's own size.
  [[nodiscard]] aggregation::bucket_terms terms(std::size_t bucket) const;
  /// How many buckets each aggregator of nodes has, in order; one entry in a mesh.
  [[nodiscard]] const std::vector<std::size_t>& per_aggregator() const { return per_aggregator_; }
  [[nodiscard]] const node_groups& groups() const { return groups_; }

 private:
  void add_siblings(std::span<const messages::node_id> nodes);

  aggregation::bucket_terms terms_;
  std::vector<std::vector<messages::node_id>> members_;
  node_groups groups_;
  std::vector<std::size_t> per_aggregator_;
};

}  // namespace starling::actors
