#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "messages/types/time.hpp"
#include "messages/vocabulary/vote_messages.hpp"

namespace starling::actors {

inline constexpr messages::model_hash no_model{};

/// Agreement on the model of one round among n members of whom f < n / 3 may lie.
///
/// Each term has a leader, who proposes a model. Members vote for it, and commit to it when a
/// quorum of ⌊(n + f) / 2⌋ + 1 has voted (2 f + 1 of 3 f + 1); who sees a quorum commit has
/// decided. A term after the first begins with a pledge of each: what a quorum may have decided
/// before shows in any quorum of pledges, and nothing else gets a vote then. No two honest members
/// ever decide differently, whatever is lost or late; all decide once messages come through within
/// the waits, which grow with the terms.
///
/// Who has decided goes on answering, without a clock of its own: it may be one of a quorum that
/// the others need.
///
/// Pure: what is sent goes to all others; messages must come with their authentic sender, but need
/// no proof that others could check.
/// Paper: Castro and Liskov, "Practical Byzantine fault tolerance and proactive recovery", TOCS
/// 2002, sections 4.3 and 4.5; here for one value at a time, without checkpoints.
class ballot {
 public:
  struct options {
    std::size_t members = 4;                            ///< n; at least 3 f + 1.
    std::size_t byzantine = 1;                          ///< f.
    messages::duration wait = std::chrono::seconds(1);  ///< For each step of the first term.

    static auto saved_fields(auto& self) {
      return std::tie(self.members, self.byzantine, self.wait);
    }
  };
  using effects = std::vector<messages::vote_message>;
  /// What became of a message.
  enum class reception : unsigned char {
    taken,
    useless,        ///< Known, of another round, of a term too far ahead or long past, or too late.
    misplaced,      ///< A candidacy of who does not lead that term, or one that makes no sense.
    contradiction,  ///< Its sender has said something else before.
  };

  /// `own`: what this member proposes when it is free to, and finds fit; not zero. `restarted`: it
  /// may have voted before and forgotten it, so up to the first term that it hears of it says
  /// nothing. A `self` of n or more is no member: it finds out what is decided, and says nothing.
  ballot(options o, messages::node_id self, messages::round_number round,
         const messages::model_hash& own, bool restarted = false);
  /// To be filled from a snapshot.
  ballot() = default;

  void start(messages::time_point now, effects& out) { enter({1}, now, out); }
  /// `from`: below n.
  reception hear(messages::node_id from, const messages::vote_message& what,
                 messages::time_point now, effects& out);
  /// The model that this member is asked to vote for, if it has yet to be judged.
  [[nodiscard]] std::optional<messages::model_hash> wanted() const;
  /// Models that were unfit are wanted again.
  void forget_rejections() {
    std::erase_if(fit_, [](const auto& one) { return !one.second; });
  }
  /// Whether a model is fit to be voted for.
  void judge(const messages::model_hash& model, bool fit, messages::time_point now, effects& out);
  void wake(messages::time_point now, effects& out);
  /// None once it has decided.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

  [[nodiscard]] const std::optional<messages::model_hash>& decided() const { return decided_; }
  [[nodiscard]] messages::term_number decided_in() const { return decided_in_; }
  [[nodiscard]] messages::term_number term() const { return term_; }
  /// Whether a member has said something in this term or the one before, as all who are there do.
  [[nodiscard]] bool speaks(messages::node_id who) const;
  [[nodiscard]] std::size_t quorum() const;
  [[nodiscard]] messages::node_id leader(messages::term_number term) const;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.options_, self.self_, self.round_, self.own_, self.fit_, self.uncertain_,
                    self.silent_in_, self.term_, self.step_, self.tallies_, self.prepared_,
                    self.prepared_in_, self.voted_, self.due_, self.decided_, self.decided_in_);
  }

 private:
  using models = std::map<messages::node_id, messages::model_hash>;
  enum class step : unsigned char { proposing, voting, committing };
  /// What was said in one term; at most one of each kind from each member.
  struct tally {
    std::optional<messages::candidacy> candidate;
    models votes;
    models commits;
    std::map<messages::node_id, messages::pledge> pledges;

    static auto saved_fields(auto& self) {
      return std::tie(self.candidate, self.votes, self.commits, self.pledges);
    }
  };

  void enter(messages::term_number term, messages::time_point now, effects& out);
  void say_vote(const messages::model_hash& model, messages::time_point now, effects& out);
  void say_commit(const messages::model_hash& model, messages::time_point now, effects& out);
  void say(const messages::vote_message& mine, effects& out);
  reception note(messages::node_id from, const messages::vote_message& what);
  void progress(messages::time_point now, effects& out);
  bool progress_once(messages::time_point now, effects& out);
  bool follow(messages::time_point now, effects& out);
  bool lead(const tally& t, effects& out);
  bool vote_on_candidate(const tally& t, messages::time_point now, effects& out);
  void decide();
  [[nodiscard]] bool silent() const { return !is_member() || term_ <= silent_in_; }
  [[nodiscard]] bool is_member() const { return self_.value < options_.members; }
  /// Whether a quorum says the same.
  [[nodiscard]] bool supported(const models& said, const messages::model_hash& model) const;
  /// The model other than none that a quorum says.
  [[nodiscard]] std::optional<messages::model_hash> common(const models& said) const;
  /// Whether nothing can have been decided before this term.
  [[nodiscard]] bool unbound(const tally& t) const;
  /// Whether nothing but `model` can have been decided before, and an honest member voted for it.
  [[nodiscard]] bool inherited(const tally& t, const messages::model_hash& model) const;
  void arm(messages::time_point now) {
    due_ = now + options_.wait * static_cast<messages::duration::rep>(term_.value);
  }

  options options_;
  messages::node_id self_;
  messages::round_number round_;
  messages::model_hash own_;
  std::map<messages::model_hash, bool> fit_;  // at most one for each term that had a candidate
  bool uncertain_ = false;                    // it has restarted, and heard nothing since
  messages::term_number silent_in_;           // and in all terms before
  messages::term_number term_{0};
  step step_ = step::proposing;
  std::map<messages::term_number, tally> tallies_;  // at most terms_kept, and terms_ahead_max
  messages::model_hash prepared_;
  messages::term_number prepared_in_{0};                                       ///< 0: none.
  std::vector<std::pair<messages::model_hash, messages::term_number>> voted_;  ///< Latest last.
  messages::time_point due_;
  std::optional<messages::model_hash> decided_;
  messages::term_number decided_in_;
};

}  // namespace starling::actors
