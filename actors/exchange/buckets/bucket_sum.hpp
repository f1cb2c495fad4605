#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/plan/plan.hpp"
#include "aggregation/secure/secure_combiner.hpp"
#include "messages/types/time.hpp"
#include "messages/vocabulary/bucket_messages.hpp"
#include "messages/vocabulary/contribution.hpp"

namespace starling::actors {

class archive;

/// The combiner's side of one bucket in one round, with its deadlines.
///
/// A step waits `rounds.deadline` for all members, and asks the missing ones again four times in
/// that time. Then it goes on without them if the threshold is met. If it is not, the sum is given
/// up one deadline before a round would be, so that whoever waits for it is still there.
class bucket_sum {
 public:
  /// The owner sends the first request itself.
  bucket_sum(std::shared_ptr<const plan> shared, std::size_t bucket, messages::round_number round,
             messages::tensor base, messages::time_point now);

  /// `from` must be a member of the bucket.
  void receive(messages::node_id from, const messages::bucket_packet& packet,
               messages::time_point now, std::vector<bucket_request>& out);
  /// Whenever `next_deadline` has passed; harmless at other times.
  void wake(messages::time_point now, std::vector<bucket_request>& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Ends an unfinished sum; the bucket is missing.
  void give_up();

  [[nodiscard]] bool finished() const { return !combiner_; }
  /// The bucket's mean model, in the name of its first member, with its weight. None
  /// until it has finished, and if it is missing.
  [[nodiscard]] const std::optional<messages::contribution>& row() const { return row_; }
  /// Whose updates `row` holds, ascending.
  [[nodiscard]] const std::vector<messages::node_id>& survivors() const { return survivors_; }

  /// For a snapshot. It holds the combiner's inputs, which reading replays.
  void exchange(archive& a);

  /// Those whose answer to the present step is missing. Only while it is not finished.
  [[nodiscard]] std::vector<messages::node_id> missing() const;

 private:
  void restart_timers(messages::time_point now);
  void follow_step(const std::vector<aggregation::combiner_packet>& packets,
                   aggregation::secure_step before, messages::time_point now,
                   std::vector<bucket_request>& out);
  void pass_deadline(messages::time_point now, std::vector<bucket_request>& out);
  bool close_step(messages::time_point now, std::vector<bucket_request>& out);
  void ask_again(std::vector<bucket_request>& out) const;
  void take_sum();

  [[nodiscard]] std::uint64_t deadlines_max() const;

  std::shared_ptr<const plan> plan_;
  std::size_t bucket_;
  messages::round_number round_;
  messages::tensor base_;
  std::optional<aggregation::secure_combiner> combiner_;  ///< None once it has finished.
  messages::time_point repeat_at_;
  messages::time_point overdue_at_;
  std::uint64_t deadlines_passed_ = 0;  ///< In all steps together.
  std::optional<messages::contribution> row_;
  std::vector<messages::node_id> survivors_;
  /// Kept only with simulated keys: each packet with its sender, and none where a step was closed.
  std::vector<std::optional<std::pair<aggregation::member_index, messages::bucket_packet>>> inputs_;
};

/// Returns what a rule sees of a bucket: `samples` is its `weight_of_sum`.
[[nodiscard]] messages::contribution bucket_row(const plan& run, std::size_t bucket,
                                                messages::tensor mean, std::uint64_t samples);

}  // namespace starling::actors
