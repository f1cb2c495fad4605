#include "actors/core/node/node.hpp"
#include "actors/core/healing/substitutes.hpp"
#include "messages/assertion.hpp"
#include "messages/types/tensor_prefetch.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

namespace {

/// How far whoever says this is.
round_number round_of(const messages::content& what) {
  return std::visit([](const auto& message) { return message.round; }, what);
}

bool is_about_shards(const messages::content& what) {
  return std::holds_alternative<messages::shard_list>(what) ||
         std::holds_alternative<messages::update_shard>(what) ||
         std::holds_alternative<messages::shard_result>(what) ||
         std::holds_alternative<messages::shard_result_hash>(what) ||
         std::holds_alternative<messages::shard_request>(what);
}

}  // namespace

node::node(node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation)
    : participant(id, std::move(shared), incarnation),
      jury_(std::make_unique<jury>(id_, plan_)),
      round_(plan_->options.rounds, plan_->options.aggregation.weights, plan_->precision),
      shards_(sharded_exchange::make(id_, plan_)) {
  if (plan_->votes()) convene();
  if (plan_->buckets) join_bucket();
  if (plan_->home) recovery_ = std::make_unique<recovery>();
}

void node::prefetch() const {
  __builtin_prefetch(jury_.get());
  __builtin_prefetch(strategy_.get());
  prefetch_storage(mine_.parameters);
  prefetch_storage(previous_.parameters);
  round_.prefetch();
}

void node::start(time_point now, effects& out) {
  begin_to_beat(now);
  const bool has_state = incarnation_ == 0 && (!plan_->resumed || restore());
  if (fetches() && (!has_state || plan_->presence->is_late)) {
    state_ = state::listening;
    number_ = recovery_->own;
    timers_.set(timer::listen, now + patience());
    // The others still have what it needs to repeat one round, and that keeps a resumed run exact.
    begin_fetch({number_.value + (number_.value > 0 ? 2 : 1)}, now);
    progress(now, out);
  } else if (has_state) {
    if (heals() && !voting_ && number_.value > 0) stand_in_for_closed_round();
    begin(round_number{number_.value + 1}, now, out);
    progress(now, out);
  } else {
    state_ = state::listening;
    timers_.set(timer::listen, now + patience());
  }
  beat(now, out);
}

void node::hear(const messages::letter& what, time_point now, effects& out) {
  if (state_ == state::collecting && asked_) alive_.add(what.from, round_of(what.what));
  silent_ = silent_ && std::holds_alternative<messages::heartbeat>(what.what);
  if (heals() && hear_about_state(what, now, out)) return;
  if (voting_) hear_council(what, now, out);
  if (const auto* update = std::get_if<messages::model_update>(&what.what)) {
    hear_update(what, *update, now, out);
  } else if (const auto* request = std::get_if<messages::request_update>(&what.what)) {
    hear_request(what.from, request->round, out);
  } else if (const auto* particle = std::get_if<messages::hand_over>(&what.what)) {
    if (!take(what.from, *particle, out)) return;
    offer(id_, mine_, now);
    progress(now, out);
  } else if (const auto* packet = std::get_if<messages::bucket_packet>(&what.what);
             packet != nullptr && bucket_) {
    hear_bucket(what.from, *packet, now, out);
  } else if (is_about_shards(what.what)) {
    hear_shards(what, round_of(what.what), now, out);
    if (state_ != state::idle) progress(now, out);
  } else if (!std::holds_alternative<messages::heartbeat>(what.what) &&
             (!voting_ || std::holds_alternative<messages::start_round>(what.what))) {
    // Nobody calls a peer to work, has it adopt a model, or votes where there is no vote, but a
    // liar. The round's report tells of it, once the jury has seen all that was refused.
    refuse(what.from, messages::refusal::unknown_sender);
  }
}

void node::hear(const forgery& what, time_point now, effects& out) {
  if (take(what, out)) progress(now, out);
}

void node::wake(time_point now, effects& out) {
  if (has_worker_answered(now) && begin_work(now, out)) offer_own(now);
  work_ahead(now);
  if (state_ == state::ready) begin(round_number{number_.value + 1}, now, out);
  progress(now, out);
  beat(now, out);
}

std::optional<time_point> node::next_deadline() const {
  auto first = next_own_deadline();
  if (state_ == state::collecting && !unsent())
    first = messages::earlier(first, summing() ? bucket_->next_deadline() : round_.next_deadline());
  if (state_ == state::gathering) first = messages::earlier(first, shards_->next_deadline());
  if (voting_) first = messages::earlier(first, voting_->body.next_deadline());
  if (recovery_ && recovery_->fetch && !unsent() && !works_ahead_ && state_ != state::ready)
    first = messages::earlier(first, recovery_->fetch->next_deadline());
  return first;
}

void node::begin(round_number r, time_point now, effects& out) {
  if (shards_) shards_->abandon(out);
  if (telling_ == telling::delegated) telling_ = telling::withheld;  // decided without it
  if (r.value > plan_->last_round()) return finish();
  STARLING_ASSERT(state_ != state::finished, "a node that has finished begins a round");
  if (bucket_) bucket_->enter(r);
  enter(r);
  timers_.stop(timer::listen);
  timers_.stop(timer::give_up);
  const auto roster = plan_->roster();
  if (roster.away(id_, r)) {
    if (shards_) shards_->aggregator().mark_outdated();
    out.reports.push_back(made_report(member_report::kind::away));
    save_into(out.reports.back());
    if (r.value == plan_->last_round()) return finish();
    state_ = state::away;
    silent_ = true;
    timers_.set(timer::listen, now + patience());
    if (voting_) await_quorum(now);
    return;
  }
  state_ = state::collecting;
  skip_to_ = r;
  asked_ = false;
  if (plan_->emulated_work) alive_.clear();
  const auto d =
      plan_->dimension != 0 ? plan_->fragments().size(r) : strategy_->parameters().size();
  if (recovery_) recovery_->laggards.clear();
  if (recovery_ && r == recovery_->works_from) pace_ = pace::in_step;
  if (pace_ == pace::waits) pace_ = --waits_left_ == 0 ? pace::in_step : pace::behind;
  if (pace_ == pace::behind) skip_work(out);
  const bool proposed =
      pace_ == pace::behind || (!(roster.drawn(id_, r) && delegate(now)) && begin_work(now, out));
  if (shards_) open_exchange(d, out);
  auto senders = expected(r);
  // With shards, the model of a node that is not sampled is not used, so it is no part of a quorum.
  if (sharded() && !roster.drawn(id_, r)) std::erase(senders, id_);
  round_.open(r, std::move(senders), sharded() ? 1 : d, now);
  if (proposed) offer_own(now);
  const auto due = asynchronous() ? early_.take_all() : early_.take(r);
  for (const auto& e : due) offer(e.from, e.update, now);
  if (heals()) ask_substitutes(out);
  if (!shards_) return;
  for (const auto& message : shards_->early().take(r)) hear_shards(message, r, now, out);
}

void node::offer_own(time_point now) {
  const auto roster = plan_->roster();
  if (!roster.active(id_, number_)) return;
  const bool is_masked_or_unused = roster.drawn(id_, number_) ? bucket_ != nullptr : sharded();
  if (!is_masked_or_unused) offer(id_, mine_, now);
}

void node::finish() {
  state_ = state::finished;
  timers_.stop_all();
  if (recovery_) recovery_->fetch.reset();
}

void node::tell(effects& out) {
  if (bucket_) return submit_to_bucket();
  // `open_exchange` calls this again once the round's exchange is chosen.
  if (telling_ != telling::told || (shards_ && shards_->round() != number_)) return;
  if (sharded()) return shards_->send_update(mine_, out);
  tell_all(mine_, out);
  if (recovery_) serve_subscribers(out);
}

void node::progress(time_point now, effects& out) {
  go_on(now, out);
  if (voting_) confer(now, out);
  if (state_ == state::collecting && heals()) {
    for (const auto peer : substitutes_of(*plan_, id_, number_)) {
      if (round_.expect(peer)) request_update(peer, out);
    }
  }
  if (unsent() || works_ahead_) return;
  if (recovery_ && recovery_->fetch && continue_fetch(now, out)) return;
  if (state_ == state::gathering) gather(now, out);
  if (state_ == state::listening || state_ == state::away || state_ == state::collecting ||
      state_ == state::gathering) {
    voting_ ? catch_up_with_decisions(now, out) : catch_up(now, out);
  }
  if (state_ != state::collecting || unsent()) return;  // a round just joined has its own work
  if (bucket_) {
    continue_bucket(now, out);
    if (summing()) return;
    round_.note(count_not_awaited(), plan_->presence && plan_->presence->held(), now);
  } else {
    round_.require(jury_->required_sender(round_.number()));
    round_.note(jury_->count_absent(round_),
                (plan_->presence && plan_->presence->held()) || awaits_all_voters(now), now);
  }
  if (pace_ == pace::behind) {
    const bool held = plan_->presence && plan_->presence->held();
    const auto usable = round_.arrived() + round_.missing().size();
    if (round_.arrived() >= round_.needed(usable) && !held && !round_.lacks_required())
      return close(now, out);
    pace_ = round_.answered() <= 1 ? pace::in_step : pace::waits;
  }
  switch (round_.judge(now)) {
    case round::verdict::close:
      return close(now, out);
    case round::verdict::repair:
      return repair(now, out);
    case round::verdict::overdue:
      return overdue(now, out);
    case round::verdict::wait:
      if (asynchronous() && has_waited_in_vain(now)) close(now, out);
      break;
  }
}

void node::close(time_point now, effects& out) {
  STARLING_ASSERT(state_ == state::collecting, "a node closes a round that is not open");
  jury_->note(refused_, round_);
  release_previous_round();
  if (sharded()) return begin_gather(now, out);
  if (bucket_) return close_buckets(now, out);
  const auto arrived = round_.arrived();
  auto heard = round_.take();
  if (!asynchronous()) {
    for (auto& c : heard) c.weight *= mixing_weight(c.sender, number_);
  }
  if (plan_->adaptive()) redraw(heard);
  const bool idle = heard.empty() && !plan_->roster().active(id_, number_);
  const auto present = strategy_->parameters();
  auto decided = idle ? jury::verdict{} : jury_->decide(heard, number_, present, round_.spoilt());
  if (auto& combined = decided.combined) {
    combined->parameters = jury_->next_model(present, std::move(combined->parameters), number_);
    if (heard.size() == 1 && !plan_->device && combined->parameters == mine_.parameters)
      combined->parameters = mine_.parameters;  // one copy instead of two
  }
  if (voting_) return put_to_vote(std::move(decided), heard, arrived, now, out);
  end_round(std::move(decided), arrived, out);
}

/// A substitute weighs as much as the node itself.
double node::mixing_weight(node_id sender, round_number r) const {
  const double weight = plan_->graph->mixing_weight(id_, sender, r);
  return weight > 0 || !recovery_ ? weight : plan_->graph->mixing_weight(id_, id_, r);
}

void node::end_round(jury::verdict decided, std::size_t accepted, effects& out) {
  STARLING_ASSERT(state_ == state::collecting || state_ == state::gathering,
                  "a node ends a round twice");
  const bool idle = !decided.combined && decided.failure.empty();
  auto counted = std::move(decided.counted);
  auto failure = idle ? std::string() : believe(std::move(decided), number_);
  report_closed(out, accepted, std::move(failure));
  out.reports.back().counted = std::move(counted);
  // Between hosts, whoever was left rounds behind goes on where the others are.
  if (skip_to_.value > number_.value + rounds_apart_max) {
    if (!fetches()) {
      number_.value = skip_to_.value - 1;
    } else if (!recovery_->fetch) {
      begin_fetch({number_.value + 2}, round_.opened());
    }
  }
  state_ = state::ready;
  out.again = true;
}

/// Once every node has sent its update of this round, none will ask for anything of the last.
void node::release_previous_round() {
  // Within a process it is shared, and costs little.
  if (!plan_->home && !sharded() && plan_->options.nodes > 1) return;
  if (asynchronous() || round_.answered() < plan_->options.nodes) return;
  previous_.parameters = {};
  if (shards_) shards_->release_result();
}

void node::note(const jury::verdict& decided) {
  refused_.insert(refused_.end(), decided.refused.begin(), decided.refused.end());
  held_for_liars_ = decided.held_for_liars;
}

std::string node::believe(jury::verdict decided, round_number r) {
  note(decided);
  if (!decided.combined) return std::move(decided.failure);
  strategy_->adopt(*decided.combined, r);
  adopted_ = r;
  return {};
}

void node::report_closed(effects& out, std::size_t accepted, std::string failure) {
  auto r = made_report(member_report::kind::closed);
  r.accepted = failure.empty() ? accepted : 0;
  r.failure = std::move(failure);
  if (voting_) r.committed = std::exchange(voting_->committed, std::nullopt);
  r.held_for_liars = held_for_liars_;
  r.senders = jury_->take_senders();
  r.trained_in = jury_->take_trained_in();
  r.stand_ins = jury_->take_stand_ins();
  if (repeats() && number_.value + 1 < recovery_->repeats_until.value)
    r.repeats_until = recovery_->repeats_until;
  r.missing = jury_->spared_last().take();
  save_into(r);
  out.reports.push_back(std::move(r));
}

void node::report_quorum_lost(effects& out) const {
  member_report r;
  r.member = id_;
  r.round = number_;
  r.what = member_report::kind::quorum_lost;
  r.accepted = round_.answered();
  r.missing = voting_ ? voting_->body.silent(number_) : round_.missing();
  out.reports.push_back(std::move(r));
}

void node::redraw(std::span<const messages::contribution> heard) {
  double best = mine_.score.value();
  for (const auto& c : heard) best = std::min(best, c.score);
  if (!(best < best_)) drawn_ = round_number{number_.value + 1};
  best_ = std::min(best_, best);
}

}  // namespace starling::actors
