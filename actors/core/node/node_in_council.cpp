// A node of a swarm that votes: no round begins before all before it have one model.

#include "actors/core/external/work_tracker.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include "actors/core/node/node.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::round_number;
using messages::time_point;

namespace {

/// The vote can end on any other model only if more than f voters are faulty.
bool is_usable(const messages::tensor& decided, const messages::tensor& own, bool size_is_fixed) {
  return decided.all_finite() && (!size_is_fixed || own.empty() || decided.size() == own.size());
}

/// Keeps `all` in descending order.
void note_distance(double away, messages::node_id sender,
                   std::vector<std::pair<double, messages::node_id>>& all) {
  const std::pair entry{away, sender};
  if (std::isfinite(away)) all.insert(std::ranges::lower_bound(all, entry, std::greater()), entry);
}

/// A council has its timeout before a snapshot can tell whether the run has waited.
bool began_without_waiting(const default_options& defaults) {
  const auto waited = defaults.retired.find("rounds.wait_for_emulation");
  return defaults.set != default_set::current &&
         (waited == defaults.retired.end() || waited->second != "true");
}

/// Like the default deadline, the default timeout of a step allows for emulated latency.
messages::duration vote_wait(const plan& run) {
  const auto& o = run.options;
  if (!run.emulated_work || began_without_waiting(o.defaults) ||
      o.coordination.wait != coordination_options{}.wait)
    return o.coordination.wait;
  return std::max(o.coordination.wait, o.emulate.latency + o.emulate.jitter);
}

}  // namespace

void node::convene() {
  const ballot::options how{plan_->roster().voters(), plan_->voting_liars(), vote_wait(*plan_)};
  voting_ = std::make_unique<voting>(voting{council(how, id_, incarnation_ > 0)});
}

/// Where the rule combined nothing, the model that there was. A liar would have its own lie.
void node::put_to_vote(jury::verdict decided, std::span<const messages::contribution> heard,
                       std::size_t accepted, time_point now, effects& out) {
  note(decided);
  auto& v = *voting_;
  v.combined = std::move(decided.combined);
  v.counted = std::move(decided.counted);
  v.accepted = accepted;
  v.failure = std::move(decided.failure);
  motion own{number_, v.combined ? v.combined->parameters : strategy_->parameters(), 0};
  if (plan_->lies(id_) && number_ >= plan_->options.adversaries.from_round &&
      !mine_.parameters.empty())
    own.model = mine_.parameters;
  own.reach = reach_of(heard, own.model);
  late_distances_ = {};
  for (const auto& one : heard.size() < plan_->roster().voters() ? heard : decltype(heard)())
    note_distance(distance(one.parameters, own.model), one.sender, late_distances_.edit());
  STARLING_ASSERT(state_ == state::collecting, "a node votes on a round that is not open");
  state_ = state::deciding;
  await_quorum(now);
  council_effects said;
  v.body.open(std::move(own), now, said);
  carry(said, out);
  take_decision(out);
}

/// Voters that have combined different updates may be outside each other's radius for ever. Of the
/// f + 1 farthest updates, late or not, one is honest, so their distance is a valid radius too.
void node::widen_radius(const messages::letter& what, time_point now, council_effects& said) {
  if (state_ != state::deciding) return;
  auto& late = late_distances_.edit();
  const auto* update = std::get_if<messages::model_update>(&what.what);
  if (update != nullptr && update->round == number_ && what.from.value < plan_->roster().voters() &&
      std::ranges::none_of(late, [&](const auto& one) { return one.second == what.from; })) {
    note_distance(distance(update->parameters, voting_->body.own().model), what.from, late);
  }
  const auto liars = plan_->voting_liars();
  if (late.size() > liars) voting_->body.widen(late[liars].first, now, said);
}

/// Without some voters, too few updates may arrive late to widen the radius. Those who combine the
/// same updates need none.
bool node::awaits_all_voters(time_point now) const {
  const auto& rounds = plan_->options.rounds;
  if (!voting_ || rounds.quorum >= 1 || !heals() || !plan_->presence->any_gone()) return false;
  return now < round_.opened() + rounds.deadline &&
         !std::ranges::all_of(
             round_.missing(), [this](messages::node_id one) { return plan_->gone(one); });
}

void node::hear_council(const messages::letter& what, time_point now, effects& out) {
  council_effects said;
  voting_->body.hear(what.from, what.what, now, said);
  widen_radius(what, now, said);
  carry(said, out);
  take_decision(out);
  if (state_ == state::away && !std::holds_alternative<messages::heartbeat>(what.what)) {
    await_quorum(now);
  }
  if (!std::holds_alternative<messages::model_update>(what.what)) progress(now, out);
}

void node::confer(time_point now, effects& out) {
  auto& v = *voting_;
  council_effects said;
  v.body.wake(now, said);
  const auto reached = v.body.reached();
  if (state_ == state::deciding && reached > number_) {
    v.body.seek(round_number{reached.value - 1}, now, said);
  }
  // The others may have finished the run meanwhile, and then say nothing unasked.
  if (state_ == state::deciding && timers_.due(timer::give_up, now))
    v.body.seek(number_, now, said);
  carry(said, out);
  take_decision(out);
  // Votes queue behind models on a slow link, so the limit counts from the last transfer.
  if (timers_.runs(timer::give_up) && any_working(*plan_)) return await_quorum(now);
  if (!timers_.due(timer::give_up, now)) return;
  if (plan_->presence && plan_->presence->held()) return await_quorum(now);  // others may come back
  report_quorum_lost(out);
  timers_.stop(timer::give_up);
}

/// Of more silence than that, the run's owner hears; once a round.
void node::await_quorum(time_point now) {
  const auto& rounds = plan_->options.rounds;
  if (rounds.deadline.count() == 0) return timers_.stop(timer::give_up);
  const auto deadlines = static_cast<int>(plan_->deadlines_missed_max());
  constexpr int waits_in_two_terms = 3 + 6;
  auto limit = std::max<messages::duration>(rounds.deadline * deadlines,
                                            vote_wait(*plan_) * waits_in_two_terms);
  // Each voter that is gone may be the leader of one more term.
  int term = 2;
  for (messages::node_id voter{0}; plan_->presence && voter.value < plan_->roster().voters();
       ++voter.value) {
    if (plan_->gone(voter)) limit += vote_wait(*plan_) * 3 * ++term;
  }
  timers_.set(timer::give_up, now + limit);
}

void node::carry(council_effects& said, effects& out) {
  refused_.insert(refused_.end(), said.refused.begin(), said.refused.end());
  jury_->accuse(said.refused);
  for (auto& one : said.said) {
    if (one.to) {
      send(*one.to, std::move(one.what), out);
    } else {
      tell_all(one.what, out);
    }
  }
}

/// One's own combination says more than the model alone. Of a later round, only the model is known.
void node::take_decision(effects& out) {
  if (awaits_work_ahead()) return;  // the strategy could adopt nothing without waiting for it
  auto& v = *voting_;
  const auto decision = v.body.take();
  if (!decision) return;
  const bool of_this_round = state_ == state::deciding && decision->round == number_;
  const bool failed = of_this_round && decision->own && !v.combined;
  auto failure = of_this_round ? std::move(v.failure) : std::string();
  if (of_this_round && decision->own && v.combined) {
    strategy_->adopt(*v.combined, decision->round);
  } else if (!failed &&
             !is_usable(decision->model, strategy_->parameters(), plan_->dimension > 0)) {
    failure =
        "the decided model is not finite or has the wrong size, so more voters are faulty than "
        "coordination.byzantine allows";
  } else if (!failed) {
    messages::combination whole;
    whole.parameters = decision->model;
    strategy_->adopt(whole, decision->round);
  }
  number_ = adopted_ = decision->round;
  v.committed = decision->what;
  report_closed(out, of_this_round ? v.accepted : 0, std::move(failure));
  if (of_this_round && decision->own) out.reports.back().counted = std::move(v.counted);
  v.combined.reset();
  late_distances_ = {};
  v.failure.clear();
  timers_.stop(timer::give_up);
  state_ = state::ready;
  out.again = true;
}

/// Where everyone has lost its state, someone must begin; who is away waits for a decision.
void node::catch_up_with_decisions(time_point now, effects& out) {
  const bool waited = has_listened(now);
  const auto reached = voting_->body.reached();
  const bool listening = state_ == state::listening;
  const bool behind = listening ? reached.value > adopted_.value + 1 : reached > number_;
  if (behind) {
    // All who knew the decision may have lost their state.
    if (listening && !timers_.runs(timer::give_up)) await_quorum(now);
    council_effects said;
    voting_->body.seek(round_number{reached.value - 1}, now, said);
    carry(said, out);
    return take_decision(out);
  }
  if (!listening) return;
  const bool forsaken = waited && std::exchange(silent_, true) && !any_working(*plan_);
  if (reached.value > 0 || forsaken) {
    timers_.stop(timer::give_up);
    return begin(round_number{adopted_.value + 1}, now, out);
  }
  // Voters that are too few to be believed may go on talking for ever.
  if (waited && !timers_.runs(timer::give_up)) await_quorum(now);
}

}  // namespace starling::actors
