#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "messages/types/refusal.hpp"
#include "messages/vocabulary/fields.hpp"
#include "messages/vocabulary/vote_messages.hpp"
#include "optimizers/state.hpp"

namespace starling::actors {

class pending_evaluation;
struct root_state;
struct search_step;

/// One refused proposal.
struct refused_proposal {
  messages::node_id peer;
  messages::refusal why = messages::refusal::late;
  double measured = 0;  ///< What was looked at: rounds behind, elements, what a rule measures.
  double limit = 0;     ///< What would have been accepted.

  static auto saved_fields(auto& self) {
    return std::tie(self.peer, self.why, self.measured, self.limit);
  }
};

/// How much of a combination came from one of the members that it was made of.
struct counted_proposal {
  messages::node_id peer;
  float share = 0;
  /// Its share of the weights (examples, mixing, staleness); 0 where the rule uses none.
  float weight = 0;
};

/// What the nodes have agreed on for one round.
struct commitment {
  messages::model_hash model;
  messages::term_number term;  ///< In which this member saw it decided; 0: others told it later.

  static auto saved_fields(auto& self) { return std::tie(self.model, self.term); }
};

/// What all members of a process have sent and computed so far.
struct process_totals {
  std::uint64_t bytes = 0;
  std::uint64_t worked = 0;
};

/// What a node on a host has given to a secure sum.
enum class masked_update : std::uint8_t { none, trained, untrained };

/// What a member tells the swarm's monitor when a round ends for it. Stays in the process.
struct member_report {
  enum class kind : unsigned char {
    closed,       ///< The round was combined and adopted.
    away,         ///< An injected fault kept the member out of it.
    quorum_lost,  ///< Deadline after deadline passed without a quorum.
    written,      ///< The state after its proposal, in a tree, or what it refused; nothing else.
    finished,     ///< Its part of a federated program has ended, and so have all others.
    stopped,      ///< The federated program cannot go on; `failure` says why.
  };

  messages::node_id member;
  messages::round_number round;
  kind what = kind::closed;
  std::uint64_t accepted = 0;
  std::uint64_t bytes = 0;   ///< Sent by this member since its last report.
  std::uint64_t worked = 0;  ///< Examples or evaluations since its last report of a closed round.
  double train_score = 0;    ///< Own proposal's; of a root: mean of the accepted.
  bool evaluated = false;
  double loss = 0;
  double accuracy = 0;
  messages::tensor model;  ///< Only where evaluated.
  std::vector<double>
      positions;  ///< Of some of its particles, d numbers each; only where evaluated.
  std::vector<std::byte> state;     ///< Only where the member saves, as what follows:
  std::vector<std::byte> memory{};  ///< what its jury remembers; empty where it has none.
  std::vector<refused_proposal> refused;
  std::vector<counted_proposal> counted{};  ///< With closed; empty where nobody counts.
  /// How many peers its book holds for liars, where that is more than the rule is asked to
  /// withstand; else 0.
  std::size_t held_for_liars = 0;
  std::optional<commitment> committed{};   ///< Only where nodes vote, with closed.
  std::string failure;                     ///< Why the rule combined nothing; empty where it did.
  std::vector<messages::node_id> missing;  ///< With closed: the silent ones that it did without.
  std::vector<std::byte> extras{};         ///< With `state` and `memory`; see `checkpoint::extras`.
  /// Members whose shard lists of this round may differ between hosts. Only of use between hosts,
  /// so no snapshot holds it.
  std::vector<messages::node_id> disputed{};
  std::vector<messages::node_id> senders{};     ///< Of the accepted updates; only on a host.
  std::shared_ptr<const root_state> replica{};  ///< An aggregator's part, with backup roots.
  /// Continues a large `state`. A run that takes snapshots has none.
  std::shared_ptr<optimizers::state_file> state_rest{};
  /// Of an aggregator, when it reports: the monitor may read this rounds later. Not in snapshots.
  std::optional<process_totals> totals{};
  /// On a host: the rounds of the updates of `senders`, 0 for an untrained one. Empty: `round`.
  std::vector<messages::round_number> trained_in{};
  /// Others had closed this round, but too few to vouch for its state; 0: no round is repeated.
  messages::round_number repeats_until{};
  bool is_fetched = false;  ///< The root has not computed this round, but taken it from the nodes.
  masked_update masked = masked_update::none;   ///< With written.
  std::shared_ptr<const search_step> search{};  ///< A shared search takes no snapshots.
  /// Of `accepted`: those that stood in for a board without an update. Not in snapshots.
  std::uint32_t stand_ins = 0;
  /// Gives `loss` and `accuracy`, where they are NaN, once a device has answered. Null on virtual
  /// time.
  std::shared_ptr<pending_evaluation> figures{};

  /// Those of `accepted` that are real updates.
  [[nodiscard]] std::uint64_t updates() const {
    return accepted > stand_ins ? accepted - stand_ins : 0;
  }

  static auto saved_fields(auto& self) {
    return std::tie(self.member, self.round, self.what, self.accepted, self.bytes, self.worked,
                    self.train_score, self.evaluated, self.loss, self.accuracy, self.model,
                    self.positions, self.state, self.memory, self.refused, self.counted,
                    self.held_for_liars, self.committed, self.failure, self.missing, self.extras);
  }
};

}  // namespace starling::actors
