#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

class topology;

/// In which process each member of a swarm lives: the nodes in the order of the hosts in the swarm
/// file; the root of a tree with the coordinator, the aggregators below it in equal parts with the
/// hosts that are aggregators; with the first host where no host is either.
class residence {
 public:
  /// Throws: invalid_argument, with one sentence, unless the hosts' nodes are all of the swarm's
  /// and their roles are those of its topology.
  residence(const std::vector<host_options>& hosts, std::size_t here, std::size_t nodes,
            std::size_t aggregators);

  [[nodiscard]] std::size_t here() const { return here_; }
  [[nodiscard]] std::size_t hosts() const { return ends_.size(); }
  [[nodiscard]] std::size_t host_of(messages::node_id member) const;
  [[nodiscard]] bool lives_here(messages::node_id member) const { return host_of(member) == here_; }
  /// Whether the two hosts are connected: all are, but those that have a gateway with it alone.
  [[nodiscard]] bool speaks_with(std::size_t host) const { return speaks_with_[host]; }
  /// Makes the root's host the gateway of all others, and of those in `hosts`, for
  /// `hosts.through_root`.
  [[nodiscard]] std::shared_ptr<const residence> through_root(
      std::vector<host_options>& hosts) const;
  /// How many nodes live with a host.
  [[nodiscard]] std::size_t nodes_of(std::size_t host) const {
    return ends_[host] - (host == 0 ? 0 : ends_[host - 1]);
  }

  /// The host that has the root now.
  [[nodiscard]] std::size_t root() const { return *present_root_; }
  /// The hosts that may have the root: the first one, and then the backups. Throws:
  /// invalid_argument.
  [[nodiscard]] std::vector<std::size_t> root_candidates(const hosts_options& hosts) const;
  /// From now on, all aggregators of the root's first host live with `host`. Any thread may call
  /// it.
  void move_root(std::size_t host) const { *present_root_ = host; }
  [[nodiscard]] bool moves_with_root(messages::node_id member) const {
    return member.value >= ends_.back() && first_host_of(member) == root_;
  }

  /// Where the swarm file puts a member.
  [[nodiscard]] std::size_t first_host_of(messages::node_id member) const;

  /// For `hosts.sparse`: links only the hosts of neighbouring nodes, and a few others.
  /// Throws: invalid_argument where the graph has no fixed neighbours.
  [[nodiscard]] std::shared_ptr<const residence> sparse(const topology& graph) const;
  [[nodiscard]] bool is_sparse() const { return !links_.empty(); }
  /// By host, the hosts that it is linked with, ascending; empty unless `is_sparse`.
  [[nodiscard]] const std::vector<std::vector<std::size_t>>& links() const { return links_; }

  /// Whether the root can take over the aggregators of a host: it has some, and no leaves.
  [[nodiscard]] bool has_movable_aggregators(std::size_t host) const { return movable_[host]; }
  /// From now on the aggregators of `host` live with the root, or at home again. Any thread may
  /// call it.
  void move_aggregators(std::size_t host, bool to_root) const {
    if (moves_->at_root[host].exchange(to_root) != to_root) note_move();
  }
  /// Changes whenever calls to an aggregator may have been lost in a move.
  [[nodiscard]] std::uint64_t moves() const { return moves_->count; }
  void note_move() const { ++moves_->count; }

 private:
  struct aggregator_moves {
    explicit aggregator_moves(std::size_t hosts) : at_root(hosts) {}
    std::vector<std::atomic<bool>> at_root;
    std::atomic<std::uint64_t> count{0};
  };

  void settle_aggregators(const std::vector<host_options>& hosts);

  std::vector<std::size_t> ends_;  // by host: one past its last node
  std::vector<bool> speaks_with_;  // by host; not with itself
  std::size_t here_;
  std::size_t aggregators_;
  std::vector<std::size_t> below_root_;  // the hosts of the aggregators but the root
  std::size_t root_ = 0;
  std::shared_ptr<std::atomic<std::size_t>> present_root_;
  std::vector<bool> movable_;  // by host
  std::shared_ptr<aggregator_moves> moves_;
  std::vector<std::vector<std::size_t>> links_;
};

}  // namespace starling::actors
