#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/jury/claims.hpp"
#include "actors/core/jury/suspicion.hpp"
#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/rule_schedule.hpp"
#include "actors/core/reports/member_report.hpp"
#include "actors/core/round/round.hpp"
#include "messages/types/lazy_vector.hpp"

namespace starling::actors {

class archive;

/// Raises `run_counters::server_state_bytes` to what one member now holds.
void note_server_state(run_counters& counters, std::uint64_t bytes);

/// Whom one member believes: the rule in force, applied to what the member heard in a round.
///
/// Pure but for the schedule of rules that all members share.
class jury {
 public:
  jury(messages::node_id self, std::shared_ptr<const plan> shared);
  /// What the rule alone would say: reads no book and writes none.
  static jury without_book(messages::node_id self, std::shared_ptr<const plan> shared) {
    jury one(self, std::move(shared));
    one.suspicion_.reset();
    return one;
  }

  struct verdict {
    std::optional<messages::combination> combined;
    std::string failure;                    ///< Why there is none, in one sentence.
    std::vector<refused_proposal> refused;  ///< Who had no weight, or less than its due.
    /// All that were heard, ascending; empty where the swarm is too large, or the rule does not
    /// tell.
    std::vector<counted_proposal> counted{};
    /// How many peers are held for liars, where that is more than f, and f is not 0; else 0.
    std::size_t held_for_liars = 0;
  };
  /// Before `decide`: what was refused in the round that is about to close, and who is missing.
  void note(std::span<const refused_proposal> refused, const round& closing);
  /// At any time: lies that were told outside of proposals.
  void accuse(std::span<const refused_proposal> refused) {
    if (suspicion_) suspicion_->accuse(refused);
  }
  /// `origin`: the model that the proposals are changes of. `heard`: ascending by sender. `spoilt`:
  /// how many more have answered with what nobody could use; each of them is one of the f.
  verdict decide(std::span<const messages::contribution> heard, messages::round_number round,
                 const messages::tensor& origin, std::size_t spoilt = 0);
  /// The same where `heard` is what has come so far of `n` proposals: all their liars may be in it.
  verdict decide_early(std::span<const messages::contribution> heard, std::size_t n,
                       messages::round_number round, const messages::tensor& origin,
                       std::size_t spoilt = 0);
  /// The model after `round`: what the server step makes of `combined`, the round's fragment, and
  /// the other fragments of `present`.
  /// `weight`: see `server_step`.
  [[nodiscard]] messages::tensor next_model(const messages::tensor& present,
                                            messages::tensor combined, messages::round_number round,
                                            double weight = 1);
  /// Removes and returns the server step's moments of the round's fragment.
  [[nodiscard]] optimizers::server_memory take_moments(messages::round_number round);
  /// What it holds against its peers and what its rule carries from round to round, for a
  /// checkpoint.
  [[nodiscard]] std::vector<std::byte> memory();
  /// Goes on from what it remembered when `last` had closed.
  /// Throws: std::runtime_error where that is of another swarm.
  void recall(const std::vector<std::byte>& memory, messages::round_number last);
  /// A round of the rule that `memory` is of.
  [[nodiscard]] messages::round_number rule_round() const {
    return in_force_ ? in_force_->from : messages::round_number{};
  }
  /// For a snapshot: `memory` and `recall` in one.
  void exchange(archive& a);
  /// The fewest proposals of `n` expected that the rule of `round` combines.
  [[nodiscard]] std::size_t contributions_min(messages::round_number round, std::size_t n);
  /// How many of the `missing` senders a round need not wait for: those on hosts that are gone.
  /// None while the rule needs more than have `answered`, and others can still come.
  [[nodiscard]] std::size_t count_gone(messages::round_number round,
                                       std::span<const messages::node_id> missing,
                                       std::size_t answered);
  /// The senders that `open` does without because they are marked as silent: all whose hosts are
  /// not gone, or none if the rule cannot spare so many.
  [[nodiscard]] std::vector<messages::node_id> spared(const round& open);
  /// How many missing senders `open` need not wait for, because they are gone or spared.
  [[nodiscard]] std::size_t count_absent(const round& open);
  /// The trusted node, if the rule of that round needs its update and it is not gone.
  [[nodiscard]] std::optional<messages::node_id> required_sender(messages::round_number round);
  /// At the last deadline: marks the missing senders as silent if the rule can spare them all.
  bool spare_missing(round& open);
  /// A peer leaves a round after one deadline if the missing senders are far ahead. Such deadlines
  /// add up: whoever has missed enough of them without an update in between is marked as silent,
  /// and the result is true.
  bool pass_over_missing(round& open);
  /// Whether any aggregation of that round might go on without a silent sender.
  [[nodiscard]] bool may_spare(messages::round_number round) const;
  /// Whether the rule can spare these senders of `open`, besides those that are gone.
  [[nodiscard]] bool can_spare(const round& open, std::span<const messages::node_id> silent);

  /// On a host: whose updates the rounds have accepted since the last call.
  std::vector<messages::node_id> take_senders() { return senders_.take(); }
  /// As `member_report::trained_in`, for `take_senders`.
  std::vector<messages::round_number> take_trained_in() { return trained_in_.take(); }
  /// As `member_report::stand_ins`, of the round that `note` last saw.
  std::uint32_t take_stand_ins() { return std::exchange(stand_ins_, 0); }

  /// `model`, followed by the moments and the reputations. All are numbers, so that the states of
  /// several members have a coordinate-wise median.
  [[nodiscard]] messages::tensor shared_state(const messages::tensor& model) const;
  /// Takes the moments, and the reputations that this member lacks. Returns the model; empty if
  /// `state` has a size that `shared_state` never has.
  messages::tensor adopt_shared_state(const messages::tensor& state);
  /// Whom the round that `note` last saw did without, until its report takes them.
  messages::lazy_vector<messages::node_id>& spared_last() { return spared_; }

 private:
  std::size_t byzantine_for(messages::round_number round, std::size_t heard);
  verdict decide_with(std::span<const messages::contribution> heard, std::size_t asked,
                      std::size_t spoilt, messages::round_number round,
                      const messages::tensor& origin);
  void try_by_loss(std::vector<messages::contribution>& heard, const messages::tensor& model,
                   messages::round_number round, const aggregation::round_context& context,
                   verdict& out) const;
  void note_stale(std::span<const messages::contribution> believed,
                  std::vector<refused_proposal>& refused) const;
  [[nodiscard]] std::string failure(aggregation::rule_error why, std::size_t n,
                                    std::size_t f) const;
  aggregation::rule& rule_of(messages::round_number round);

  messages::node_id self_;
  std::uint32_t stand_ins_ = 0;
  std::shared_ptr<const plan> plan_;
  std::shared_ptr<const rule_in_force> in_force_;
  std::unique_ptr<aggregation::rule> rule_;
  std::unique_ptr<claims> claims_;        // null where there is nothing to look into them with
  std::unique_ptr<suspicion> suspicion_;  // null where the options ask for none
  std::vector<optimizers::server_memory> moments_;  // by fragment; none without a server step
  messages::lazy_vector<messages::node_id> senders_;
  messages::lazy_vector<messages::round_number> trained_in_;
  messages::lazy_vector<messages::node_id> spared_;
  messages::lazy_vector<messages::node_id> passed_over_;  // each once for every missed deadline
};

}  // namespace starling::actors
