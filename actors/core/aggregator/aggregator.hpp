#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "actors/core/aggregator/downlink.hpp"
#include "actors/core/aggregator/update_buffer.hpp"
#include "actors/core/checkpoint/root_state.hpp"
#include "actors/core/healing/state_fetch.hpp"
#include "actors/core/jury/jury.hpp"
#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/round_roster.hpp"
#include "actors/core/reports/effects.hpp"
#include "actors/core/round/round.hpp"
#include "actors/exchange/ranges/range_pull.hpp"
#include "actors/exchange/ranges/range_result.hpp"

namespace starling::actors {

/// A member of a tree that does not learn: calls its children to work, combines what they propose,
/// and hands it up; the root publishes the combination as the next round's model.
///
/// A child that stays silent is called again; a round that misses its quorum
/// `deadlines_missed_max` times in a row ends the run (root) or goes up as it is (inner
/// aggregator), unless the rule can spare those who are missing. Asynchronous rounds are lost when
/// no child at all answers for so long.
class aggregator {
 public:
  aggregator(messages::node_id id, std::shared_ptr<const plan> shared);

  void start(messages::time_point now, effects& out);
  void hear(const messages::letter& what, messages::time_point now, effects& out);
  void wake(messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  /// The children whose updates the open round lacks; between rounds, its parent.
  [[nodiscard]] std::vector<messages::node_id> awaited() const {
    if (collecting_) return buckets_ ? buckets_->missing() : round_.missing();
    return parent_ ? std::vector{*parent_} : std::vector<messages::node_id>();
  }

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.jury_, self.calls_, self.heard_at_, self.number_, self.collecting_,
                    self.failed_in_a_row_, self.ready_, self.model_, self.combined_, self.round_,
                    self.buffer_, self.answered_, self.refused_, self.held_for_liars_);
  }
  /// For a snapshot: `saved_fields`, then the downlink and the ranges if they are in use.
  void exchange(archive& a);
  [[nodiscard]] std::vector<std::byte> rule_memory() { return jury_.memory(); }

 private:
  static constexpr auto never = messages::time_point::max();
  /// Of one child, in asynchronous rounds.
  struct open_call {
    messages::time_point due = never;  ///< When it is called again; never once it has answered.
    messages::round_number by;         ///< The latest round that it has answered.
  };

  /// Of a round in which leaves have announced their updates in place of sending them.
  struct announced_round {
    /// Stands for each announced update in `round_`, which looks only at its shape.
    messages::tensor placeholder;
    std::map<messages::node_id, std::vector<messages::range_hash>> hashes;
    std::vector<messages::node_id> dropped;  ///< From a pull; only their whole updates count now.
    std::optional<range_pull> pull;          ///< From when the round could close until it does.
    range_result result;
    std::size_t spoilt = 0;  ///< When the pull began.
    /// The silent senders then, which may speak before it ends. For the report; not saved.
    std::vector<messages::node_id> spared;

    static auto saved_fields(auto& self) {
      return std::tie(self.placeholder, self.hashes, self.dropped, self.pull, self.result,
                      self.spoilt);
    }
  };

  void begin(messages::round_number r, messages::time_point now, effects& out);
  void hear_update(messages::node_id from, messages::model_update u, messages::time_point now,
                   effects& out);
  /// While no model says what size is right, lets the majority overrule the first arrival.
  void settle_shape(messages::node_id from, const messages::model_update& u,
                    messages::time_point now);
  void hear_async(messages::node_id from, const messages::model_update& u, messages::time_point now,
                  effects& out);
  std::optional<messages::refusal> refuse_async(messages::node_id from,
                                                const messages::model_update& u,
                                                messages::time_point now);
  void hear_buffered(messages::node_id from, const messages::model_update& u,
                     messages::time_point now, effects& out);
  std::optional<messages::refusal> buffer(messages::node_id from, messages::model_update u,
                                          messages::time_point now);
  /// Asynchronous: combines, steps with that weight, and reports the round. False: the model stays.
  bool step_by(std::span<const messages::contribution> heard, double weight, effects& out);
  void hear_order(const messages::start_round& order, messages::time_point now, effects& out);
  void rewind_child(messages::node_id child, messages::round_number reached, effects& out) const;
  /// The parent has restarted from an earlier round: its next call counts, whatever its number.
  void forget_round();
  void progress(messages::time_point now, effects& out);
  void note_presence(messages::time_point now);
  void close(effects& out);
  void conclude(jury::verdict decided, std::vector<messages::node_id> senders, effects& out);
  void hear_snapshot(const messages::model_snapshot& snapshot, effects& out);
  void publish(messages::combination combined, std::size_t accepted, effects& out,
               std::string failure = {});
  void show(effects& out) const;
  void call(messages::node_id child, messages::time_point now, effects& out);
  void call_again(messages::time_point now, effects& out);
  void call_overdue(messages::time_point now, effects& out);
  void overdue(messages::time_point now, effects& out);
  void fail(std::string why, effects& out);
  void lose_quorum(effects& out, std::string why = {});
  void report(std::size_t accepted, double score, effects& out, std::string failure = {});
  void finish(effects& out);
  void send(messages::node_id to, messages::content what, effects& out) const;
  /// Which link leads to `child`; the one behind the last child's for anybody else.
  [[nodiscard]] std::size_t slot_of(messages::node_id child) const;
  [[nodiscard]] std::vector<messages::node_id> working_children(messages::round_number r) const;
  /// The number of aggregators on the way from a leaf to this one, itself included.
  [[nodiscard]] std::size_t height() const;
  /// What is asked about a node and a round.
  using question = bool (*)(const round_roster&, messages::node_id, messages::round_number);
  /// Whether the answer is yes for `member` or for any node below it.
  [[nodiscard]] bool any_below(messages::node_id member, messages::round_number r,
                               question asked) const;
  // Compressed models: aggregator_downlink.cpp.
  /// The changes that the child lacks, if it can take them and they are smaller; else `otherwise`.
  [[nodiscard]] messages::tensor model_for(messages::node_id child,
                                           const messages::tensor& otherwise);
  /// Takes the parent's model after round `r`, in any form. False: it has been requested again.
  bool take_model(const messages::tensor& sent, messages::round_number r, effects& out);
  void hear_model_request(messages::node_id child, const messages::model_request& request,
                          messages::time_point now, effects& out);
  void send_last_model(messages::round_number r, effects& out);
  // Updates by ranges: aggregator_ranges.cpp.
  void hear_list(messages::node_id from, const messages::range_list& list, messages::time_point now,
                 effects& out);
  [[nodiscard]] bool can_pull(messages::node_id from, const messages::range_list& list);
  void hear_range(messages::node_id from, const messages::update_range& range,
                  messages::time_point now, effects& out);
  void begin_pull(messages::time_point now, effects& out);
  void continue_pull(messages::time_point now, effects& out);
  /// Drops the members that have stalled or are gone, if any, and ends the pull then.
  void drop_stalled(messages::time_point now);
  void drop(messages::node_id member, messages::time_point now);
  void end_pull(jury::verdict decided, effects& out);
  void send_ahead(std::size_t index, const messages::tensor& range, effects& out) const;
  [[nodiscard]] bool pulling() const { return announced_ && announced_->pull; }
  // Secure sums: aggregator_buckets.cpp.
  /// False: the letter is not about the updates of nodes.
  bool hear_buckets(const messages::letter& what, messages::time_point now, effects& out);
  void wake_buckets(messages::time_point now, effects& out);
  void serve_buckets(std::vector<bucket_request> requests, messages::time_point now, effects& out);
  void close_buckets(effects& out);
  // Hosts that are lost and return: aggregator_healing.cpp.
  [[nodiscard]] bool fetches_model() const { return root_fetches_model(*plan_); }
  void begin_without_replica(messages::time_point now, effects& out);
  void begin_fetch(messages::round_number first, messages::time_point now, effects& out);
  void continue_fetch(messages::time_point now, effects& out);
  void follow_moves(messages::time_point now, effects& out);
  void begin_first_round(messages::time_point now, effects& out);

  // Checkpoints: aggregator_checkpoint.cpp.
  void exchange_extras(archive& a);
  void save_into(member_report& report);
  /// Returns the round in which it had saved.
  messages::round_number resume();
  /// With backup roots, in place of `start`.
  void take_over(messages::time_point now, effects& out);
  /// Offers the state after `number_` to the backups; the next round begins once they have it.
  void begin_term(effects& out);
  void replicate_into(member_report& report);
  [[nodiscard]] std::size_t dimension() const;
  [[nodiscard]] const messages::tensor& origin() const;
  [[nodiscard]] bool asynchronous() const {
    return plan_->options.rounds.mode == round_mode::asynchronous;
  }

  messages::node_id id_;
  std::optional<messages::node_id> parent_;
  std::shared_ptr<const plan> plan_;
  jury jury_;
  std::vector<messages::node_id> children_;
  std::size_t workers_ = 0;        ///< Of `children_`, those that do not only listen.
  std::vector<open_call> calls_;   ///< As `children_`; asynchronous only.
  messages::time_point heard_at_;  ///< When any child last answered; asynchronous only.
  messages::round_number number_;
  bool collecting_ = false;
  std::uint64_t failed_in_a_row_ = 0;  ///< Rounds that the rule did not combine.
  bool ready_ = false;                 ///< The root's next round begins at the next step.
  messages::tensor model_;
  messages::model_update combined_;  ///< What went up last.
  round round_;
  update_buffer buffer_;                     ///< With `rounds.fedbuff`.
  std::vector<messages::node_id> answered_;  ///< In the round that closed last; ascending.
  std::vector<refused_proposal> refused_;
  std::size_t held_for_liars_ = 0;              ///< As the last verdict said.
  std::unique_ptr<downlink> downlink_;          ///< Null: models are sent as they are.
  std::unique_ptr<announced_round> announced_;  ///< Null: all updates of this round came whole.
  /// Null unless its children are nodes that mask their updates.
  std::unique_ptr<unmask_stage> buckets_;
  std::optional<messages::time_point> held_until_;  ///< While finished sums wait for hosts.
  /// By size and sender, the updates of a round whose right size is not known yet.
  std::map<std::size_t, std::map<messages::node_id, messages::model_update>> unsettled_;
  std::unique_ptr<state_fetch> fetch_;  ///< Of a root, before its first round.
  std::uint64_t moves_seen_ = 0;
  bool has_fetched_ = false;
  bool has_begun_a_sum_ = false;
  bool was_held_ = false;  ///< In this secure round. Its failure is then none of the rule.
  std::shared_ptr<const root_term> term_;  ///< Null unless it has moved with an elected root.
};

}  // namespace starling::actors
