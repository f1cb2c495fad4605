#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "actors/exchange/buckets/bucket_member.hpp"
#include "actors/exchange/buckets/bucket_sum.hpp"

namespace starling::actors {

/// A node's part in its bucket where there is no aggregator: it is a member and its own combiner.
///
/// It sends each of its packets to all bucket mates, and follows only its own combiner. Mates that
/// disagree about a dropout cannot collect the signatures for two lists of survivors.
class bucket_peer final : public peer_mask_stage {
 public:
  bucket_peer(messages::node_id id, std::shared_ptr<const plan> shared);

  /// Ends the previous sum, and erases its keys.
  void enter(messages::round_number round) override;
  /// Hands over the update of the round. The next `wake` begins its sum.
  void submit(local_update update) override { update_ = std::move(update); }
  void receive(messages::node_id from, const messages::bucket_packet& packet,
               messages::time_point now, std::vector<bucket_request>& out) override;
  void wake(messages::time_point now, std::vector<bucket_request>& out) override;
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const override;

  /// From `submit` until `take`, unless the node has to sit the round out.
  [[nodiscard]] bool summing() const override { return update_ || sum_; }
  [[nodiscard]] bool finished() const override { return sum_ && sum_->finished(); }
  /// Requires `finished`. Returns the bucket's mean; none if it is missing.
  [[nodiscard]] std::optional<messages::contribution> take() override;
  /// For a snapshot.
  void exchange(archive& a) override;

 private:
  void begin(messages::time_point now, std::vector<bucket_request>& out);
  /// Carries out what its combiner asks for, and what follows from that.
  void serve(std::vector<bucket_request> requests, messages::time_point now,
             std::vector<bucket_request>& out);

  messages::node_id id_;
  std::shared_ptr<const plan> plan_;
  messages::round_number round_;
  bucket_member member_;
  std::optional<local_update> update_;
  std::optional<bucket_sum> sum_;
  /// The latest first packet of each mate that began before this node.
  std::map<messages::node_id, messages::bucket_packet> early_;
};

}  // namespace starling::actors
