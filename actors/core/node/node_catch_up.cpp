// How a node comes to terms with rounds that went on without it: deadlines, absences, crashes.

#include <algorithm>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/node/node.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

void node::repair(time_point now, effects& out) {
  round_.asked(now);
  // Emulated work spares most requests, and a later update may replace only one that was asked for.
  if (!plan_->emulated_work) asked_ = true;
  for (node_id peer : round_.missing()) {
    if (!is_working(*plan_, peer)) request_update(peer, out);
  }
}

void node::request_update(node_id peer, effects& out) {
  asked_ = true;
  if (sharded()) return shards_->request_update(peer, out);
  send(peer, messages::request_update{number_}, out);
}

/// Those who answered since the last deadline and are not ahead are on their way: waiting for them
/// is no failure. Whoever is two rounds ahead no longer has what is missing here. The others may
/// not even know the round, so they are sent this node's proposal.
void node::overdue(time_point now, effects& out) {
  auto missing = round_.missing();
  const bool can_spare_all = jury_->can_spare(round_, missing);
  std::erase_if(missing, [&, spared = jury_->spared(round_)](node_id peer) {
    return plan_->gone(peer) || std::ranges::binary_search(spared, peer);
  });
  if (bucket_) {
    const auto all = round_.missing();
    std::erase_if(missing, [&](node_id peer) { return peer == id_ || has_dropped_out(peer, all); });
  }
  std::size_t coming = 0;
  std::size_t past = 0;
  for (node_id peer : missing) {
    const auto furthest = alive_.furthest_of(peer);
    if (!furthest) {
      if (is_working(*plan_, peer) && !early_.any_of(peer)) ++coming;
      continue;
    }
    // A peer that has left this round without sending its update withholds it.
    const bool ahead = *furthest > number_ && (early_.any_of(peer) || can_spare_all);
    if (furthest->value > number_.value + 1) {
      ++past;
    } else if (!ahead) {
      ++coming;
    }
  }
  const auto needed = round_.needed(round_.answered() + missing.size());
  const bool hopeful = round_.answered() + coming >= needed;
  if (!plan_->emulated_work) asked_ = true;
  const bool postponed =
      holds_peers(*plan_) || (!can_spare_all && is_being_caught_up_with(missing));
  const bool waits_down_the_line = hopeful && waits_for_distant_work(missing, now);
  // On a slow link, signs of life are further apart than deadlines.
  if (!postponed || !plan_->emulated_work) alive_.clear();

  if (postponed || waits_down_the_line) {
    round_.postpone(now);
  } else {
    round_.extend(now, !hopeful);
  }
  // The time that hosts need to notice that one is gone is granted once, not for each miss.
  const auto passed_max = round::deadlines_per_miss * plan_->options.rounds.deadlines_missed_max +
                          plan_->deadlines_missed_max();
  const bool last = round_.deadlines_missed() >= plan_->deadlines_missed_max() ||
                    round_.deadlines_passed() >= passed_max;
  if (last && jury_->spare_missing(round_)) return progress(now, out);
  if (!hopeful) {
    const bool all_alive = round_.answered() + coming + past >= needed;
    if (all_alive && jury_->pass_over_missing(round_)) return progress(now, out);
    const auto r = latest_with(number_.value + (last ? 1 : 2), [](auto) { return 1; });
    if (r && !voting_) {
      const bool skips = may_skip_to(*r, now, out);
      if (skips) join(*r, now, out);
      if (skips || recovery_->fetch) return progress(now, out);
    }
    // Nobody is lost, only their proposals are.
    if (all_alive) return close(now, out);
  }
  if (last) {
    report_quorum_lost(out);
    return close(now, out);
  }
  ask_again(missing, !postponed, out);
}

/// `with_own`: they are sent this node's update too.
void node::ask_again(std::span<const node_id> missing, bool with_own, effects& out) {
  const bool told = with_own && telling_ == telling::told && plan_->roster().drawn(id_, number_);
  for (node_id peer : missing) {
    if (is_working(*plan_, peer)) continue;  // it would answer each request with its whole update
    request_update(peer, out);
    if (told && sharded()) {
      shards_->send_part(peer, mine_, {number_, 0, messages::shard_part::list}, out);
    } else if (told) {
      send(peer, mine_, out);
    }
  }
}

/// The round that the others are in, where too few of those who are missing will ever come to this
/// one: this host was asleep, or cut off. Whoever is two rounds ahead no longer has what is missing
/// here. Within a process nobody is left behind like that.
std::optional<round_number> node::present_round() const {
  if (!plan_->home) return std::nullopt;
  auto missing = round_.missing();
  std::erase_if(missing, [&](node_id peer) { return plan_->gone(peer); });
  const auto& early = early_.all();
  const auto ahead = std::ranges::count_if(missing, [&](node_id peer) {
    return std::ranges::any_of(early, [&](const auto& e) {
      return e.from == peer && e.update.round.value > number_.value + 1;
    });
  });
  const auto lost = static_cast<std::size_t>(ahead);
  const auto all = round_.answered() + missing.size();
  if (lost == 0 || all - lost >= round_.needed(all)) return std::nullopt;
  return latest_with(number_.value + 2, [&](auto) { return (lost + 1) / 2; });
}

/// An asynchronous round without a usable update of the node's own closes with the next one that
/// arrives. None does once the neighbours have finished, so the wait has a limit. An observer has
/// nothing else to do, and waits for as long as the host of any neighbour is there.
bool node::has_waited_in_vain(time_point now) {
  if (const auto roster = plan_->roster(); !roster.active(id_, number_) && !roster.observes(id_)) {
    // An idle node only keeps up with the others, whose rounds would wait for its reports.
    const auto latest = plan_->live.gate->between_rounds([](auto next) { return next.value - 1; });
    if (number_.value < latest || latest == plan_->last_round()) return true;
  }
  if (timers_.due(timer::give_up, now)) {
    timers_.stop(timer::give_up);
    const auto may_send = [this](node_id peer) { return !plan_->gone(peer); };
    const bool expects_more = plan_->presence && plan_->roster().observes(id_) &&
                              std::ranges::any_of(expected(number_), may_send);
    if (!expects_more && !any_working(*plan_)) return true;
  }
  if (!timers_.runs(timer::give_up)) {
    const auto deadlines = static_cast<int>(plan_->deadlines_missed_max());
    timers_.set(timer::give_up, now + patience() * deadlines);
  }
  return false;
}

bool node::has_listened(time_point now) {
  if (!timers_.due(timer::listen, now)) return false;
  timers_.set(timer::listen, now + patience());
  return true;
}

/// Joins a later round when enough of it has been heard: after an absence, a crash, or slow work.
void node::catch_up(time_point now, effects& out) {
  const bool waited = has_listened(now);
  if (state_ == state::collecting || state_ == state::gathering) {
    if (early_.empty() || asynchronous()) return;
    if (const auto present = present_round()) {
      if (may_skip_to(*present, now, out)) join(*present, now, out);
      return;
    }
    // With a quorum of others in a later round, this one is history.
    const auto r = latest_with(number_.value + 2,
                               [this](std::size_t senders) { return round_.needed(senders); });
    if (!r || !may_skip_to(*r, now, out)) return;
    adopt_early(*r);
    if (shards_) shards_->abandon(out);
    number_ = *r;
    report_closed(out);
    state_ = state::ready;
    out.again = true;
    return;
  }
  // Where nobody has anything to say all are away or have lost their state: someone must begin.
  const bool forsaken = waited && std::exchange(silent_, true) && !any_working(*plan_);
  const bool patient = state_ == state::listening && !waited;
  const auto r = latest_with(number_.value + 1, [&](std::size_t senders) {
    return patient ? round_.needed(senders - 1) : 1;
  });
  if (!r || plan_->roster().away(id_, *r)) {
    if (forsaken) {
      begin(round_number{number_.value + 1}, now, out);
    } else if (state_ == state::listening && waited && wanted_ > number_) {
      begin(wanted_, now, out);  // Those who ask have nothing to say, or it is lost.
    }
    return;
  }
  join(*r, now, out);
}

void node::join(round_number r, time_point now, effects& out) {
  if (state_ == state::listening || r.value > number_.value + 1) adopt_early(r);
  begin(r, now, out);
}

std::optional<round_number> node::latest_with(
    std::uint64_t first, const std::function<std::size_t(std::size_t)>& proposals_min) const {
  std::optional<round_number> latest;
  const auto& all = early_.all();
  for (const auto& candidate : all) {
    const auto r = candidate.update.round;
    if (r.value < first || (latest && r <= *latest)) continue;
    const auto senders = expected(r);
    const auto count = std::count_if(all.begin(), all.end(), [&](const auto& e) {
      return e.update.round == r && std::binary_search(senders.begin(), senders.end(), e.from);
    });
    if (count > 0 && static_cast<std::size_t>(count) >= proposals_min(senders.size())) latest = r;
  }
  return latest;
}

/// Adopts what the others say in round `r`, without a contribution of one's own. Of fewer than a
/// quorum all liars may be among them: where the rule needs more for that many, the old model
/// stays.
void node::adopt_early(round_number r) {
  const bool waited_for =
      !plan_->home || (plan_->options.rounds.quorum >= 1 && state_ != state::listening);
  if (!waited_for && !asynchronous() && !plan_->best_wins() && !plan_->lies(id_)) {
    pace_ = pace::behind;
    waits_left_ = 3;
  }
  if (shards_) shards_->aggregator().mark_outdated();
  round others(plan_->options.rounds, plan_->options.aggregation.weights, plan_->precision);
  auto senders = expected(r);
  const auto needed = others.needed(senders.size());
  const auto present = strategy_->parameters();
  const auto parts = plan_->fragments();
  others.open(r, std::move(senders), parts.of(present, r).size(), {});
  for (const auto& e : early_.all()) {
    if (e.update.round != r) continue;
    if (const auto why = others.offer(e.from, e.update, {}))
      refused_.push_back(others.record(e.from, e.update, *why));
  }
  auto heard = others.take();
  for (auto& c : heard) c.weight *= mixing_weight(c.sender, r);
  const auto n = std::max(heard.size() + others.spoilt(), needed);
  auto decided = jury_->decide_early(heard, n, r, present, others.spoilt());
  // No server step: the way from an old model to theirs is no update.
  if (auto& combined = decided.combined) {
    combined->parameters = parts.with(present, combined->parameters, r);
  }
  believe(std::move(decided), r);
}

}  // namespace starling::actors
