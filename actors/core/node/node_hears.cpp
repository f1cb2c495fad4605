// What a node makes of others' proposals, in time, early or late, and of those who ask for its own.

#include <algorithm>
#include <utility>

#include "actors/core/healing/substitutes.hpp"
#include "actors/core/node/node.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

namespace {

/// Rounds ahead of one's own for which proposals are kept; of more, the oldest make room.
constexpr std::size_t early_rounds_max = 16;

}  // namespace

void node::hear_update(const messages::letter& l, const messages::model_update& u, time_point now,
                       effects& out) {
  if (state_ == state::finished) return;
  if (plan_->roster().observes(l.from)) {
    refused_.push_back({l.from, messages::refusal::observer});
    return;
  }
  const bool open = state_ == state::collecting;
  if (open && (asynchronous() || u.round <= number_)) {
    offer(l.from, u, now);
  } else if (u.round > number_ || asynchronous()) {
    if (!open || !accept_substitute(l.from, u, now)) keep(l, u);
  } else if (state_ != state::away) {
    refused_.push_back({l.from, messages::refusal::late});
  }
  progress(now, out);
}

void node::hear_request(node_id from, round_number wanted, effects& out) {
  if (state_ == state::listening && wanted <= round_number{plan_->last_round()}) {
    wanted_ = std::max(wanted_, wanted);
  }
  if (hand_over_again(from, wanted, out)) return;
  const bool is_to_come = wanted > mine_.round || (wanted == mine_.round && unsent());
  if (heals() && is_to_come) recovery_->subscribers[from] = wanted;
  if ((mine_.parameters.empty() && telling_ != telling::delegated) || state_ == state::away) return;
  if (previous_.round == wanted && !previous_.parameters.empty()) {
    send(from, previous_, out);
  } else if (mine_.round >= wanted && telling_ == telling::told &&
             plan_->roster().drawn(id_, mine_.round)) {
    send(from, mine_, out);
  } else {
    send(from, messages::heartbeat{number_}, out);  // alive, not as far yet
  }
}

void node::keep(const messages::letter& l, const messages::model_update& u) {
  if (!asynchronous()) {
    const auto senders = expected(u.round);
    if (!std::binary_search(senders.begin(), senders.end(), l.from)) {
      // Of one that was asked for a lost proposal, this is a second answer.
      if (!asked_) refused_.push_back({l.from, messages::refusal::unknown_sender});
      return;
    }
  }
  const auto count_max = early_rounds_max * std::max<std::size_t>(1, plan_->graph->links(id_));
  if (const auto refused = early_.keep(l.from, u, count_max)) refused_.push_back(*refused);
}

void node::offer(node_id from, const messages::model_update& u, time_point now) {
  if (const auto why = admit(from, u, now)) note_rejection(from, u, *why, u.parameters.size());
}

std::optional<messages::refusal> node::admit(node_id from, const messages::model_update& u,
                                             time_point now) {
  if (asynchronous() && from != id_) return admit_once(from, u, now);
  if (!sharded()) return round_.offer(from, u, now);
  const auto why = round_.offer(from, shards_->summary_of(u), now);
  if (!why) shards_->add_whole(from, u.parameters);
  return why;
}

/// A link may deliver a copy after the round that used the original has closed.
std::optional<messages::refusal> node::admit_once(node_id from, const messages::model_update& u,
                                                  time_point now) {
  if (u.round.value > plan_->last_round()) return messages::refusal::unknown_sender;
  const auto age_max = std::min(number_.value, plan_->options.rounds.staleness_max);
  const std::pair oldest{round_number{number_.value - age_max}, node_id{0}};
  auto& used = used_updates_.edit();
  used.erase(used.begin(), std::lower_bound(used.begin(), used.end(), oldest));
  const std::pair update{u.round, from};
  const auto place = std::lower_bound(used.begin(), used.end(), update);
  if (place != used.end() && *place == update) return messages::refusal::duplicate;
  const auto why = round_.offer(from, u, now);
  if (!why) used.insert(place, update);
  return why;
}

void node::note_rejection(node_id from, const messages::model_update& u, messages::refusal why,
                          std::size_t elements) {
  auto record = round_.record(from, u, why);
  if (sharded() && why == messages::refusal::wrong_shape) {  // the round knows only summaries
    record.measured = static_cast<double>(elements);
    record.limit = static_cast<double>(shards_->layout().elements);
  }
  refused_.push_back(record);
}

/// A peer that is rounds ahead, or has left one out, does not have the proposal that is missing.
/// Once it has been asked for, a newer one stands in for it: without, this node would wait for
/// ever, and soon all others for it. Whoever works from this round's model has its proposal, and
/// sends it: what it says for the next round is kept for that, or it would count twice, unless this
/// round is about to be given up.
bool node::accept_substitute(node_id from, const messages::model_update& u, time_point now) {
  if (!asked_) return false;
  const bool patient = round_.deadlines_missed() + 1 < plan_->options.rounds.deadlines_missed_max;
  if (patient && u.base == number_ && u.round.value == number_.value + 1) return false;
  const auto missing = round_.missing();
  if (!std::binary_search(missing.begin(), missing.end(), from)) return false;
  if (plan_->home && u.round.value > number_.value + 1 && !repeats()) {
    const auto there = expected(u.round);  // then it is kept, and shows where the others are
    if (std::binary_search(there.begin(), there.end(), from)) return false;
  }
  auto stand_in = u;
  if (const auto parts = plan_->fragments(); parts.index(u.round) != parts.index(number_)) {
    stand_in.parameters =
        parts.of(strategy_->parameters(), number_);  // of this one it says nothing
  }
  if (admit(from, stand_in, now)) return false;
  if (plan_->home) skip_to_ = std::max(skip_to_, u.round);
  return true;
}

std::vector<node_id> node::expected(round_number r) const {
  const auto roster = plan_->roster();
  std::vector<node_id> senders;
  senders.reserve(plan_->graph->links(id_) + 1);
  plan_->graph->sources(id_, r, senders);
  std::erase_if(senders, [&](node_id peer) { return !roster.drawn(peer, r); });
  if (heals()) {
    for (const auto peer : substitutes_of(*plan_, id_, r))
      senders.insert(std::ranges::lower_bound(senders, peer), peer);
  }
  if (roster.active(id_, r)) {
    senders.insert(std::lower_bound(senders.begin(), senders.end(), id_), id_);
  }
  return senders;
}

}  // namespace starling::actors
