#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "actors/core/healing/state_fetch.hpp"
#include "actors/core/jury/jury.hpp"
#include "actors/core/node/early_proposals.hpp"
#include "actors/core/node/participant.hpp"
#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/round/life_signs.hpp"
#include "actors/core/round/round.hpp"
#include "actors/exchange/shards/sharded_exchange.hpp"
#include "actors/exchange/vote/council.hpp"
#include "messages/types/lazy_vector.hpp"

namespace starling::actors {

/// A member that learns among peers: proposes, hears, combines, adopts, round after round.
class node final : public participant {
 public:
  /// `incarnation` 0 starts with round 1; a later one has lost its state, listens first and joins
  /// the round it hears about.
  node(messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation);

  void start(messages::time_point now, effects& out);
  void hear(const messages::letter& what, messages::time_point now, effects& out);
  /// What the conspiracy has this adversary tell.
  void hear(const forgery& what, messages::time_point now, effects& out);
  /// Whenever `next_deadline` has passed, or `effects::again` asked for it.
  void wake(messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Those whose updates the open round lacks.
  [[nodiscard]] std::vector<messages::node_id> awaited() const {
    const bool waits = state_ == state::collecting && !unsent() && !asynchronous();
    return waits ? round_.missing() : std::vector<messages::node_id>();
  }
  /// For a snapshot.
  void exchange(archive& a);
  [[nodiscard]] std::vector<std::byte> rule_memory() { return jury_->memory(); }
  /// Begins to load what the next step reads outside this object.
  void prefetch() const;

 private:
  /// Where not all hear each other, some may be so many rounds ahead though nothing was lost.
  static constexpr std::uint64_t rounds_apart_max = 3;

  enum class state : unsigned char {
    idle,        ///< Not started.
    collecting,  ///< Has proposed; waits for the others.
    deciding,    ///< Has combined; votes on which model all go on with.
    ready,       ///< The round has closed; the next begins at the next step.
    away,        ///< Kept out by a fault; comes back when it hears of a later round.
    listening,   ///< Has no current model: adopts what it hears, then joins.
    finished,
    gathering,  ///< Knows whose updates count in a sharded round; waits for the owners' results.
  };
  /// Where the nodes vote: what it has combined, until one model is decided.
  struct voting {
    council body;
    std::optional<messages::combination> combined{};
    std::vector<counted_proposal> counted{};  ///< Of `combined`.
    std::size_t accepted = 0;
    std::string failure{};
    std::optional<commitment> committed{};  ///< Until it is reported.

    static auto saved_fields(auto& self) {
      return std::tie(self.body, self.combined, self.counted, self.accepted, self.failure,
                      self.committed);
    }
  };

  /// What only a node on a host has.
  struct recovery {
    std::optional<state_fetch> fetch{};
    messages::round_number fetched_in{};  ///< Its first round after a fetch; 0: it has begun none.
    messages::round_number tried_in{};    ///< No second fetch begins in that round.
    messages::round_number own{};         ///< While it listens: the round of its own state.
    messages::round_number repeats_until{};  ///< Too few nodes hold the state of that round.
    messages::round_number works_from{};     ///< The first round that it trains in after a fetch.
    /// Nodes that have asked for an update which was not ready, with its round.
    std::map<messages::node_id, messages::round_number> subscribers{};
    /// How far the nodes are that this round waits for.
    std::map<messages::node_id, messages::round_number> laggards{};
  };

  // A round: node.cpp.
  void begin(messages::round_number r, messages::time_point now, effects& out);
  void offer_own(messages::time_point now);
  void finish();
  void tell(effects& out) override;
  void progress(messages::time_point now, effects& out);
  void close(messages::time_point now, effects& out);
  /// Adopts the next model, reports the round and prepares the next.
  void end_round(jury::verdict decided, std::size_t accepted, effects& out);
  void release_previous_round();
  [[nodiscard]] double mixing_weight(messages::node_id sender, messages::round_number r) const;
  void note(const jury::verdict& decided);
  /// Adopts what was decided; returns why nothing was.
  std::string believe(jury::verdict decided, messages::round_number r);
  void report_closed(effects& out, std::size_t accepted = 0, std::string failure = {});
  void report_quorum_lost(effects& out) const;
  /// Where whom it tells is drawn anew only when nothing has become better.
  void redraw(std::span<const messages::contribution> heard);

  // Checkpoints: node_checkpoint.cpp.
  /// Resumes from the plan's checkpoint. False: what it had saved is too old to send to others.
  bool restore();
  void save_into(member_report& report);

  // What others say: node_hears.cpp.
  void hear_update(const messages::letter& l, const messages::model_update& u,
                   messages::time_point now, effects& out);
  void hear_request(messages::node_id from, messages::round_number wanted, effects& out);
  void keep(const messages::letter& l, const messages::model_update& u);
  bool accept_substitute(messages::node_id from, const messages::model_update& u,
                         messages::time_point now);
  void offer(messages::node_id from, const messages::model_update& u, messages::time_point now);
  /// Offers a whole update to the open round; returns why it was rejected.
  std::optional<messages::refusal> admit(messages::node_id from, const messages::model_update& u,
                                         messages::time_point now);
  std::optional<messages::refusal> admit_once(messages::node_id from,
                                              const messages::model_update& u,
                                              messages::time_point now);
  void note_rejection(messages::node_id from, const messages::model_update& u,
                      messages::refusal why, std::size_t elements);
  [[nodiscard]] std::vector<messages::node_id> expected(messages::round_number r) const;

  // Sharded rounds: node_shards.cpp.
  [[nodiscard]] bool sharded() const { return shards_ && shards_->is_open(); }
  /// Chooses this round's exchange, and sends the update if it is ready.
  void open_exchange(std::size_t dimension, effects& out);
  void hear_shards(const messages::letter& message, messages::round_number r,
                   messages::time_point now, effects& out);
  void hear_outside_sharded_round(const messages::letter& message, messages::round_number r,
                                  messages::time_point now, effects& out);
  void send_own_part(messages::node_id to, const messages::shard_request& wanted, effects& out);
  void follow_later_round(messages::node_id from, messages::round_number r,
                          messages::time_point now, effects& out);
  void begin_gather(messages::time_point now, effects& out);
  void gather(messages::time_point now, effects& out);

  // Secure sums: node_buckets.cpp.
  [[nodiscard]] bool summing() const { return bucket_ && bucket_->summing(); }
  void join_bucket();
  void submit_to_bucket();
  void hear_bucket(messages::node_id from, const messages::bucket_packet& packet,
                   messages::time_point now, effects& out);
  /// Goes on with the bucket's sum; once it has ended, announces its mean as this node's update.
  void continue_bucket(messages::time_point now, effects& out);
  void close_buckets(messages::time_point now, effects& out);
  /// How many of the missing nodes are gone, or have a bucket mate that has answered for them.
  [[nodiscard]] std::size_t count_not_awaited() const;
  /// Whether `peer` is silent, while a bucket mate of it has answered or is known to be alive.
  [[nodiscard]] bool has_dropped_out(messages::node_id peer,
                                     std::span<const messages::node_id> missing) const;

  // Rounds that go on without it: node_catch_up.cpp.
  void repair(messages::time_point now, effects& out);
  void request_update(messages::node_id peer, effects& out);
  void overdue(messages::time_point now, effects& out);
  void ask_again(std::span<const messages::node_id> missing, bool with_own, effects& out);
  void catch_up(messages::time_point now, effects& out);
  bool has_waited_in_vain(messages::time_point now);
  /// Whether it has listened long enough; then it begins to listen anew.
  bool has_listened(messages::time_point now);
  void adopt_early(messages::round_number r);
  void join(messages::round_number r, messages::time_point now, effects& out);
  [[nodiscard]] std::optional<messages::round_number> present_round() const;
  /// The latest round, from `first` on, of which enough proposals have come early; how many, by the
  /// number of those who may contribute to it, oneself included.
  [[nodiscard]] std::optional<messages::round_number> latest_with(
      std::uint64_t first, const std::function<std::size_t(std::size_t)>& proposals_min) const;

  // Hosts that are lost and return: node_healing.cpp.
  [[nodiscard]] bool heals() const { return recovery_ && plan_->heals(); }
  /// Voters catch up by their decisions, and an old best point does no harm.
  [[nodiscard]] bool fetches() const { return heals() && !voting_ && !plan_->best_wins(); }
  [[nodiscard]] bool repeats() const { return heals() && number_ < recovery_->repeats_until; }
  void ask_substitutes(effects& out);
  void stand_in_for_closed_round();
  void serve_subscribers(effects& out);
  /// Returns whether the message is about a state.
  bool hear_about_state(const messages::letter& what, messages::time_point now, effects& out);
  void begin_fetch(messages::round_number first, messages::time_point now);
  /// Returns whether the node has gone to another round, or is still without a state.
  bool continue_fetch(messages::time_point now, effects& out);
  void adopt_state(const messages::model_snapshot& state, messages::time_point now, effects& out);
  /// Whether the updates of round `r` that are here give a sound state. If not, it is fetched.
  bool may_skip_to(messages::round_number r, messages::time_point now, effects& out);
  /// Whether any of the `missing` nodes is repeating rounds, and has got further.
  bool is_being_caught_up_with(std::span<const messages::node_id> missing);
  [[nodiscard]] bool waits_for_distant_work(std::span<const messages::node_id> missing,
                                            messages::time_point now) const;

  // Where the nodes vote: node_in_council.cpp.
  void convene();
  void await_quorum(messages::time_point now);
  [[nodiscard]] bool awaits_all_voters(messages::time_point now) const;
  void put_to_vote(jury::verdict decided, std::span<const messages::contribution> heard,
                   std::size_t accepted, messages::time_point now, effects& out);
  void hear_council(const messages::letter& what, messages::time_point now, effects& out);
  void widen_radius(const messages::letter& what, messages::time_point now, council_effects& said);
  void confer(messages::time_point now, effects& out);
  void carry(council_effects& said, effects& out);
  void take_decision(effects& out);
  /// As `catch_up`, where no round is skipped but for what was decided of a later one.
  void catch_up_with_decisions(messages::time_point now, effects& out);

  state state_ = state::idle;
  bool asked_ = false;  ///< What is missing in this round has been asked for.
  bool silent_ = true;  ///< Nothing but heartbeats was heard since it began to listen.
  /// It has joined hosts that do not wait for it. If it worked at once, it would be as late in
  /// every round from then on.
  /// So it tells its model as it is until it is the first in a round, or has had to wait in three:
  /// at first it also waits for connections, in rounds that are long over.
  enum class pace : unsigned char { in_step, behind, waits } pace_ = pace::in_step;
  unsigned char waits_left_ = 0;
  std::unique_ptr<jury> jury_;
  std::unique_ptr<voting> voting_;  ///< None where the nodes do not vote.
  messages::round_number wanted_;   ///< Of a listening node: the latest that it was asked for.
  messages::round_number skip_to_;  ///< Where those are whose later proposals stood in for others.
  double best_ =
      std::numeric_limits<double>::infinity();  ///< Adaptive gossip: the least score known before.
  round round_;
  early_proposals early_;
  life_signs alive_;
  std::size_t held_for_liars_ = 0;  ///< As the last verdict said.
  /// Null where updates are always exchanged whole. A snapshot holds it only if it is there.
  std::unique_ptr<sharded_exchange> shards_;
  std::unique_ptr<recovery> recovery_;       ///< Null in one process.
  std::unique_ptr<peer_mask_stage> bucket_;  ///< Null without secure aggregation.
  /// Asynchronous rounds: the latest updates that were accepted, ascending.
  messages::lazy_vector<std::pair<messages::round_number, messages::node_id>> used_updates_;
  /// During a vote: how far the updates are from this node's aggregate, descending.
  messages::lazy_vector<std::pair<double, messages::node_id>> late_distances_;

  static auto saved_fields(auto& self) {
    return std::tie(self.state_, self.asked_, self.silent_, self.pace_, self.waits_left_,
                    self.jury_, self.voting_, self.wanted_, self.skip_to_, self.best_, self.round_,
                    self.early_, self.alive_, self.held_for_liars_);
  }
};

}  // namespace starling::actors
