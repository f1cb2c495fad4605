#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "actors/core/reports/member_report.hpp"
#include "actors/exchange/vote/ballot.hpp"
#include "actors/exchange/vote/motion.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// What a council has its owner do.
struct council_effects {
  struct saying {
    std::optional<messages::node_id> to;  ///< None: to all others.
    messages::content what;
  };
  std::vector<saying> said;
  std::vector<refused_proposal> refused;

  void say(std::optional<messages::node_id> to, const messages::content& what);
};

/// One node's part in agreeing on one model per round: runs the ballot of the round, fetches models
/// that it is asked to vote for or that were decided without it, shows others what it has.
///
/// A node votes for another's model only once it has it, and it is no further from the node's own
/// than `motion::reach`. What f + 1 nodes say was decided is decided: one of them is honest.
///
/// Nodes from n on have no vote: they hear what is decided, and go on with it.
///
/// Pure. Memory: O(n), and a few models of the rounds under way.
class council {
 public:
  struct decision {
    messages::round_number round;
    commitment what;
    messages::tensor model;
    bool own = false;  ///< It is the one that this node moved.

    static auto saved_fields(auto& self) {
      return std::tie(self.round, self.what, self.model, self.own);
    }
  };

  /// `restarted`: it may have voted in the round under way and forgotten it.
  council(ballot::options o, messages::node_id self, bool restarted)
      : options_(o), self_(self), restarted_(restarted), at_(o.members) {}

  /// The round has closed here: begins to vote on it.
  void open(motion own, messages::time_point now, council_effects& out);
  /// Takes whatever a node says; of what is not said to a council, how far the sender is.
  void hear(messages::node_id from, const messages::content& what, messages::time_point now,
            council_effects& out);
  /// Whenever `next_deadline` has passed.
  void wake(messages::time_point now, council_effects& out);
  /// Finds out what was decided of round `r` or a later one, until something was.
  void seek(messages::round_number r, messages::time_point now, council_effects& out);
  /// Raises `motion::reach`, but only once two leaders have failed.
  void widen(double reach, messages::time_point now, council_effects& out);
  [[nodiscard]] const motion& own() const { return own_; }
  /// What was decided, once.
  std::optional<decision> take() { return std::exchange(decided_, std::nullopt); }
  /// Of a run that goes on: what was decided before.
  void restore(messages::round_number round, const messages::tensor& model);

  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// The latest round that an honest node works on: all before it have been decided.
  [[nodiscard]] messages::round_number reached() const;
  /// Who has not said that it is in round `r` or a later one, or says nothing more in its ballot.
  [[nodiscard]] std::vector<messages::node_id> silent(messages::round_number r) const;

  /// What a snapshot holds of it; see actors/core/checkpoint/archive.hpp.
  static auto saved_fields(auto& self) {
    return std::tie(self.restarted_, self.at_, self.own_, self.own_hash_, self.ballot_,
                    self.former_, self.shown_, self.early_, self.claims_, self.pending_,
                    self.committed_, self.fetch_, self.answers_, self.sought_, self.seek_due_,
                    self.decided_);
  }

 private:
  struct known {
    messages::round_number round;
    commitment what;
    messages::tensor model;

    static auto saved_fields(auto& self) { return std::tie(self.round, self.what, self.model); }
  };
  struct claim {
    messages::node_id from;
    messages::round_number round;
    messages::model_hash model;

    static auto saved_fields(auto& self) { return std::tie(self.from, self.round, self.model); }
  };
  /// A model that is asked for, from one after the other.
  struct fetch {
    messages::round_number round;
    messages::model_hash model;
    messages::node_id likely;  ///< Who should have it; asked every other time.
    std::uint32_t attempts = 0;
    std::vector<messages::node_id> asked;
    messages::time_point due;

    static auto saved_fields(auto& self) {
      return std::tie(self.round, self.model, self.likely, self.attempts, self.asked, self.due);
    }
  };
  struct answer {
    messages::node_id to;
    messages::model_hash model;
    messages::time_point when;

    static auto saved_fields(auto& self) { return std::tie(self.to, self.model, self.when); }
  };

  /// Of who has no vote: it may ask, as all do.
  void hear_listener(messages::node_id from, const messages::content& what,
                     messages::time_point now, council_effects& out);
  void hear_vote(messages::node_id from, const messages::vote_message& what,
                 messages::time_point now, council_effects& out);
  void hear_claim(messages::node_id from, const messages::commit& what, council_effects& out);
  void hear_request(messages::node_id from, const messages::model_request& what,
                    messages::time_point now, council_effects& out);
  void hear_model(messages::node_id from, const messages::model_snapshot& what,
                  messages::time_point now, council_effects& out);
  void keep_early(messages::node_id from, const messages::vote_message& what);
  /// Whatever has become possible.
  void progress(messages::time_point now, council_effects& out);
  void judge(const messages::model_hash& hash, const messages::tensor& model,
             messages::time_point now, council_effects& out);
  void ask(messages::time_point now, council_effects& out);
  void settle(const messages::tensor& model);
  void tell_decided(messages::node_id to, messages::round_number from, council_effects& out) const;
  void say(ballot::effects& all, council_effects& out) const;
  [[nodiscard]] const messages::tensor* find(const messages::model_hash& model) const;
  /// The round that is voted on, or else the last that was decided.
  [[nodiscard]] messages::round_number current() const;

  ballot::options options_;
  messages::node_id self_;
  bool restarted_;
  std::vector<messages::round_number> at_;  ///< How far each says it is.
  motion own_;
  messages::model_hash own_hash_;
  std::optional<ballot> ballot_;
  std::optional<ballot> former_;  ///< Of the round decided last: others may not have decided yet.
  std::map<messages::model_hash, messages::tensor> shown_;  ///< Others' of this round, by hash.
  std::map<messages::node_id, std::vector<messages::vote_message>> early_;
  std::vector<claim> claims_;     ///< At most two of each node: its latest rounds.
  std::optional<known> pending_;  ///< Decided; its model may still be missing.
  std::deque<known> committed_;   ///< The last two, latest first.
  std::optional<fetch> fetch_;
  std::vector<answer> answers_;
  std::optional<messages::round_number> sought_;
  messages::time_point seek_due_;
  std::optional<decision> decided_;
};

}  // namespace starling::actors
