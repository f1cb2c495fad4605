#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <tuple>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/round/arrival_statistics.hpp"
#include "messages/types/lazy_vector.hpp"
#include "messages/types/refusal.hpp"
#include "messages/types/time.hpp"
#include "messages/types/timer_table.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Collects the proposals of one round and says when it may close.
///
/// synchronous: closes when the quorum of those expected has arrived.
/// semi_synchronous: waits for all, but once the quorum is there only until median + k · MAD of
/// recent arrivals, those that just missed their round included.
/// asynchronous: closes with whatever has come from whomever; older proposals count less, up to a
/// bound, and a sender's newer one replaces its older.
///
/// Holds at most one proposal per expected sender. Not thread-safe.
class round {
 public:
  enum class verdict : unsigned char {
    wait,
    close,
    repair,   ///< A quarter of the deadline has passed: what is missing may have been lost.
    overdue,  ///< The deadline has passed without a quorum.
  };

  /// `of`: what proposals hold; none: what the first accepted one of a round holds.
  explicit round(const round_options& policy, weight_options weights = {},
                 std::optional<messages::precision> of = messages::precision::float32)
      : policy_(&policy), weights_(weights), precision_(of) {}

  /// Forgets the round before. `expected`: who may contribute, ascending. `dimension`: d, or 0
  /// where the first accepted proposal decides it.
  void open(messages::round_number number, std::vector<messages::node_id> expected,
            std::size_t dimension, messages::time_point now);
  /// Takes one proposal, or says why not: late, duplicate, unknown_sender, wrong_shape, non_finite,
  /// too_stale. A proposal for a round to come is the owner's to keep until that round opens. Whose
  /// proposal nobody could use has answered: it is not waited for, and the quorum is one of the
  /// others.
  std::optional<messages::refusal> offer(messages::node_id from,
                                         const messages::model_update& update,
                                         messages::time_point now);
  /// The record of what `offer` has refused: by how much, and what would have been taken.
  [[nodiscard]] refused_proposal record(messages::node_id from,
                                        const messages::model_update& update,
                                        messages::refusal why) const;
  /// Of those who are missing, `absent` are known to be gone: nobody waits for them, and a quorum
  /// is one of the others. `held`: the round must not close for now. Both until the next call.
  void note(std::size_t absent, bool held, messages::time_point now);
  /// Adds a sender to the open round. False: it was expected already.
  bool expect(messages::node_id sender);
  /// For each of `contributions`: the round that its update is of.
  [[nodiscard]] std::vector<messages::round_number> rounds_of_updates() const;

  /// No quorum is complete while this sender is missing. Until the next call.
  void require(std::optional<messages::node_id> sender) { required_ = sender; }
  [[nodiscard]] bool lacks_required() const;
  /// Remembers these senders, ascending, as silent: also in later rounds, until they offer
  /// anything.
  void mark_silent(std::span<const messages::node_id> senders);
  /// Those of the missing that are marked as silent, ascending.
  [[nodiscard]] std::vector<messages::node_id> silent() const;
  /// All marks, which `saved_fields` does not have.
  [[nodiscard]] messages::lazy_vector<messages::node_id>& silent_marks() { return silent_; }
  [[nodiscard]] verdict judge(messages::time_point now) const;
  /// When `judge` may change its mind without a new proposal, or a held round is to be looked at
  /// again; none in asynchronous rounds, nor where the options set no deadline.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const {
    return timers().next();
  }
  /// After `repair`: what is missing has been asked for.
  void asked(messages::time_point now);
  /// After `overdue`: grants another deadline. A wait for those who are known to be alive
  /// counts as missed only every tenth time.
  void extend(messages::time_point now, bool missed = true);
  /// After `overdue`: grants another deadline, and does not count the one that has passed.
  void postpone(messages::time_point now);
  [[nodiscard]] std::size_t deadlines_missed() const { return deadlines_missed_; }
  /// Missed or not.
  [[nodiscard]] std::size_t deadlines_passed() const { return deadlines_passed_; }
  /// So many deadlines spent waiting for peers that are alive count as one that is missed.
  static constexpr std::size_t deadlines_per_miss = 10;

  [[nodiscard]] messages::round_number number() const { return number_; }
  [[nodiscard]] messages::time_point opened() const { return opened_; }
  [[nodiscard]] std::size_t senders() const { return expected_.size(); }
  [[nodiscard]] std::size_t arrived() const { return arrived_.size(); }
  /// How many have told nothing but what nobody could use; until the next round opens.
  [[nodiscard]] std::size_t spoilt() const { return spoilt_.size(); }
  [[nodiscard]] const std::vector<messages::node_id>& spoilers() const { return spoilt_; }
  [[nodiscard]] std::size_t answered() const { return arrived_.size() + spoilt_.size(); }
  /// How many proposals close a round of `expected` senders: at least one.
  [[nodiscard]] std::size_t needed(std::size_t expected) const;
  /// Who has not answered, ascending.
  [[nodiscard]] std::vector<messages::node_id> missing() const;
  /// The accepted proposals as `take` would return them, without closing the round.
  [[nodiscard]] std::vector<messages::contribution> contributions() const;
  /// Forgets the accepted proposal of `sender`, if any: it is missing again.
  void withdraw(messages::node_id sender);
  /// Closes the round: the accepted proposals, ascending by sender, weighted by samples and
  /// staleness where the options say so. Nothing of the round is kept but its number and `spoilt`.
  [[nodiscard]] std::vector<messages::contribution> take();

  void prefetch() const {
    __builtin_prefetch(expected_.data());
    __builtin_prefetch(arrived_.data(), 1);
    __builtin_prefetch(arrived_.data() + arrived_.size(), 1);
  }

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.number_, self.dimension_, self.expected_, self.arrived_, self.spoilt_,
                    self.opened_, self.overdue_at_, self.repair_at_, self.absent_, self.held_until_,
                    self.deadlines_missed_, self.deadlines_passed_, self.recent_);
  }

 private:
  enum class timer : unsigned char {
    held,     ///< Whoever holds the round is asked again.
    close,    ///< Semi-synchronous: there is a quorum, and the others are late.
    repair,   ///< What is missing is asked for.
    overdue,  ///< There is no quorum in time.
  };
  struct arrival {
    messages::contribution what;
    messages::round_number of;

    static auto saved_fields(auto& self) { return std::tie(self.what, self.of); }
  };
  /// What a semi-synchronous round learns from those before it.
  struct history {
    arrival_statistics delays;
    messages::time_point opened;
    messages::time_point opened_before;
    std::vector<messages::node_id> owing;  ///< Missing when the round before closed; ascending.

    static auto saved_fields(auto& self) {
      return std::tie(self.delays, self.opened, self.opened_before, self.owing);
    }
  };

  void note_late(messages::node_id from, messages::time_point now);
  [[nodiscard]] std::optional<messages::refusal> refuse(const messages::tensor& told) const;
  /// All that is waited for now.
  [[nodiscard]] messages::timer_table<timer, 4> timers() const;
  [[nodiscard]] std::size_t awaited() const { return expected_.size() - absent_; }
  [[nodiscard]] bool has_quorum() const {
    return !arrived_.empty() && arrived() >= needed(awaited() - std::min(awaited(), spoilt())) &&
           !lacks_required();
  }

  const round_options* policy_;
  weight_options weights_;
  std::optional<messages::precision> precision_;
  std::optional<messages::node_id> required_;
  messages::round_number number_;
  std::size_t dimension_ = 0;
  std::vector<messages::node_id> expected_;
  std::vector<arrival> arrived_;                     // ascending by sender
  std::vector<messages::node_id> spoilt_;            // ascending
  messages::lazy_vector<messages::node_id> silent_;  // ascending
  messages::time_point opened_;
  messages::time_point overdue_at_;
  messages::time_point repair_at_;
  std::size_t absent_ = 0;
  std::optional<messages::time_point> held_until_;
  std::size_t deadlines_missed_ = 0;
  std::size_t deadlines_passed_ = 0;
  std::unique_ptr<history> recent_;  // semi_synchronous only
};

}  // namespace starling::actors
