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
class bucket_collector final : public unmask_stage {
 public:
  explicit bucket_collector(std::shared_ptr<const plan> shared) : plan_(std::move(shared)) {}

  /// Begins a sum for each bucket of the `called` nodes, and forgets the round before.
  void open(messages::round_number round, std::span<const messages::node_id> called,
            const messages::tensor& base, messages::time_point now) override;
  /// Ignores a packet of a node that has not been called.
  void receive(messages::node_id from, const messages::bucket_packet& packet,
               messages::time_point now, std::vector<bucket_request>& out) override;
  void wake(messages::time_point now, std::vector<bucket_request>& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;
  /// Whether all sums have ended, or `rounds.quorum` of the buckets have a mean.
  [[nodiscard]] bool complete() const override;

  /// Ends the round; unfinished buckets are missing.
  [[nodiscard]] outcome take() override;
  [[nodiscard]] std::vector<messages::node_id> missing() const override;
  /// For a snapshot.
  void exchange(archive& a) override;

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
