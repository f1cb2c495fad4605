#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "actors/exchange/buckets/bucket_sum.hpp"

namespace starling::actors {

/// The secure sums of all buckets below one aggregator, one round at a time.
class bucket_collector {
 public:
  explicit bucket_collector(std::shared_ptr<const plan> shared) : plan_(std::move(shared)) {}

  /// Begins a sum for each bucket of the `called` nodes, and forgets the round before.
  void open(messages::round_number round, std::span<const messages::node_id> called,
            const messages::tensor& base, messages::time_point now);
  /// Ignores a packet of a node that has not been called.
  void receive(messages::node_id from, const messages::bucket_packet& packet,
               messages::time_point now, std::vector<bucket_request>& out);
  void wake(messages::time_point now, std::vector<bucket_request>& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Whether all sums have ended, or `rounds.quorum` of the buckets have a mean.
  [[nodiscard]] bool complete() const;

  struct outcome {
    std::vector<messages::contribution> rows;  ///< Ascending by sender.
    std::vector<messages::node_id> survivors;  ///< Ascending.
    std::size_t buckets = 0;                   ///< With and without a row.
  };
  /// Ends the round; unfinished buckets are missing.
  [[nodiscard]] outcome take();
  /// For a snapshot.
  void exchange(archive& a);

 private:
  void note_if_finished(const bucket_sum& sum);

  std::shared_ptr<const plan> plan_;
  std::map<std::size_t, bucket_sum> sums_;
  std::size_t finished_ = 0;
  std::size_t summed_ = 0;
  /// No sum is due before it. Kept, so that a packet costs nothing for the other buckets.
  std::optional<messages::time_point> due_;
};

}  // namespace starling::actors
