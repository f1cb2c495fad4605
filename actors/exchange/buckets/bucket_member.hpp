#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/exchange/buckets/bucket_words.hpp"
#include "aggregation/secure/secure_member.hpp"
#include "messages/vocabulary/bucket_messages.hpp"

namespace starling::actors {

/// A node's side of its bucket's secure sums, one round at a time.
///
/// Each update enters one sum at most, and a repeated request gets the same bytes again.
class bucket_member final : public leaf_mask_stage {
 public:
  bucket_member(messages::node_id id, std::shared_ptr<const plan> shared);

  /// Draws fresh keys for `update`. False: the node sits this round out, because it has already
  /// begun a sum in it, or the update has the wrong shape.
  bool begin(const local_update& update) override;
  /// Answers a combiner's packet or request; none if it is of another round, or is rejected.
  [[nodiscard]] std::optional<messages::bucket_packet> answer(
      const messages::bucket_packet& asked) override;
  /// Erases the keys of the current sum.
  void end() override { sum_.reset(); }
  /// Allows earlier rounds again, after the root has restarted; see `survivor_log`.
  void rewind() override;
  /// For a snapshot. It holds the inputs of the current sum, which reading replays.
  void exchange(archive& a) override;

 private:
  struct sum_inputs {
    messages::round_number round;
    messages::tensor base;
    std::vector<std::int32_t> words;
    std::uint64_t number = 0;
    std::vector<messages::bucket_packet> received{};
  };

  bool start(const sum_inputs& inputs, messages::round_number last_round);
  [[nodiscard]] bool may_send(const aggregation::member_packet& packet) const;

  messages::node_id id_;
  std::shared_ptr<const plan> plan_;
  std::optional<aggregation::secure_member> sum_;
  sum_inputs inputs_;  ///< Kept only with simulated keys.
};

}  // namespace starling::actors
