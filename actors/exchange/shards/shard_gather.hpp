#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <tuple>
#include <vector>

#include "actors/exchange/shards/shard_context.hpp"
#include "actors/exchange/shards/shard_layout.hpp"
#include "actors/exchange/shards/shard_vote.hpp"

namespace starling::actors {

/// The all-gather of one round at one node: collects the owners' results into one tensor, and
/// replaces the owners that are lost.
///
/// Regular owners send unasked; everything else is requested. So nodes need not agree on who is
/// lost. Holds at most one result of each owner for each undecided shard.
class shard_gather {
 public:
  /// The round fails after so many replacements of silent owners without any progress.
  static constexpr std::size_t timeouts_max = 3;

  shard_gather() = default;
  shard_gather(messages::round_number round, const shard_layout& layout);

  /// `from` must be one of `shard_context::owners`.
  void add(messages::node_id from, const messages::shard_result& result, shard_outbox& out);
  void add(messages::node_id from, const messages::shard_result_hash& hash);
  /// Begins to wait. `late`: nodes whose updates missed the round, ascending; they are replaced at
  /// the first retry.
  void start(std::vector<messages::node_id> late, const shard_context& context);
  /// Decides the shards that have news. `review`: looks at the time and at all shards.
  void step(const shard_context& context, bool review, shard_outbox& out);

  [[nodiscard]] bool complete() const { return undecided_.empty(); }
  [[nodiscard]] bool failed() const { return failed_; }
  /// A copy of the value taken for a shard; empty if there is none yet.
  [[nodiscard]] messages::tensor value(std::uint32_t shard) const;
  /// Once complete: all shards.
  [[nodiscard]] const messages::tensor& values() const { return values_; }
  [[nodiscard]] std::size_t disputes() const { return disputes_; }
  /// How many owners were passed over.
  [[nodiscard]] std::size_t replaced() const { return lost_.size(); }

  static auto saved_fields(auto& self) {
    return std::tie(self.round_, self.layout_, self.undecided_, self.changed_, self.values_,
                    self.lost_, self.late_, self.progress_, self.progress_at_, self.retry_at_,
                    self.retries_, self.timeouts_, self.disputes_, self.failed_);
  }

 private:
  [[nodiscard]] std::vector<messages::node_id> owners_of(std::uint32_t shard,
                                                         const shard_context& context);
  void lose(messages::node_id owner);
  void review_all();
  void keep_time(const shard_context& context, shard_outbox& out);
  void decide(std::uint32_t shard, const shard_context& context, shard_outbox& out);

  messages::round_number round_;
  shard_layout layout_;
  std::map<std::uint32_t, shard_vote> undecided_;
  std::vector<std::uint32_t> changed_;  ///< Shards to decide at the next step.
  messages::tensor values_;
  std::vector<messages::node_id> lost_;  ///< Ascending.
  std::vector<messages::node_id> late_;
  bool progress_ = false;  ///< Something new came since the last step.
  messages::time_point progress_at_;
  messages::time_point retry_at_;
  std::size_t retries_ = 0;
  std::size_t timeouts_ = 0;
  std::size_t disputes_ = 0;
  bool failed_ = false;
};

}  // namespace starling::actors
