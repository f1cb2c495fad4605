#include "actors/core/node/participant.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <stdexcept>
#include <string>
#include <utility>

#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/plan/update_tally.hpp"
#include "actors/core/round/resting.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

namespace {

/// Changes only the report of a simulated adversary.
void falsify(const swarm_options& options, member_report& report) {
  const auto lies_about = [&](false_claim what) {
    return claims_falsely(options, report.member, what, report.round);
  };
  if (lies_about(false_claim::loss)) report.loss = 0;
  if (lies_about(false_claim::metrics)) report.accuracy = 1;
  if (lies_about(false_claim::model) && report.model.precision() == messages::precision::float32) {
    std::ranges::fill(report.model.mutate(), falsely_claimed_value);
  }
}

}  // namespace

participant::participant(node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation)
    : id_(id),
      incarnation_(static_cast<std::uint32_t>(incarnation)),
      plan_(std::move(shared)),
      strategy_(plan_->strategies(id)) {
  if (plan_->lies(id_)) attack_ = plan_->eavesdropper;
}

void participant::begin_to_beat(time_point now) {
  if (plan_->options.heartbeat.interval.count() > 0) timers_.set(timer::beat, now);
}

void participant::enter(round_number r) {
  plan_->live.gate->begun(r);
  renew(r);
  const auto before = std::exchange(number_, r);
  used_ = true;
  // A tree may not call a node in the round of its crash: it crashes at its next call.
  const bool skips_rounds =
      plan_->graph->aggregators() > 0 && (asynchronous() || plan_->leaves_take_turns());
  const bool due = std::ranges::any_of(plan_->options.faults.crashes, [&](const auto& crash) {
    return crash.node == id_ && before < crash.round && crash.round < r;
  });
  if (incarnation_ == 0 && (plan_->roster().crashes(id_, r) || (skips_rounds && due))) {
    throw std::runtime_error("node " + std::to_string(id_.value) + " crashes in round " +
                             std::to_string(r.value) + ", as its faults ask");
  }
}

bool participant::begin_work(time_point now, effects& out) {
  const auto roster = plan_->roster();
  // With overlap, the work that is told now began when the last proposal left.
  work_ends_ = plan_->options.exchange.overlap ? std::max(now, work_ends_ + roster.work(id_))
                                               : now + roster.work(id_);
  if (plan_->options.exchange.overlap && !plan_->overlaps(number_)) work_ends_ += roster.work(id_);
  if (const auto lasts = work_ends_ - now;
      plan_->emulated_work && lasts >= work_tracker::long_step && roster.drawn(id_, number_))
    plan_->emulated_work->note_emulation(id_, lasts);
  depart(out);
  const bool comes = roster.comes_from(id_, number_).has_value();
  if (comes && (!luggage_ || luggage_->round != number_)) {
    telling_ = telling::awaited;
    timers_.set(timer::listen, now + patience());
    return false;
  }
  if (comes) unpack();
  work_or_rest(out);
  return true;
}

std::shared_ptr<remote_worker> participant::worker() const {
  if (plan_->device) return plan_->device->worker_of(id_);
  if (!has_firmware()) return plan_->external ? plan_->external->worker_of(id_) : plan_->worker;
  const auto& board = plan_->agents[id_.value];
  return {board, modules().as_worker(board.get())};
}

bool participant::delegate(time_point now) {
  const auto remote = worker();
  if (!remote || plan_->overlaps(number_)) return false;
  replace_mine({number_, adopted_, {}, mine_.score, {}});
  telling_ = telling::delegated;
  strategy_->request_steps(number_);
  remote->call(number_, strategy_->parameters(), now - plan_->start);
  return true;
}

bool participant::has_worker_answered(time_point now) {
  const auto remote = worker();
  return remote && !has_asked_ahead_ && remote->step(now - plan_->start) &&
         telling_ == telling::delegated;
}

std::optional<time_point> participant::next_own_deadline() const {
  const auto due = has_firmware() ? worker()->next_deadline() : std::nullopt;
  return due ? messages::earlier(timers_.next(), plan_->start + *due) : timers_.next();
}

void participant::work_ahead(time_point now) {
  if (!works_ahead_) return;
  if (const auto remote = worker()) {
    if (!std::exchange(has_asked_ahead_, true)) {
      strategy_->request_steps(number_);
      remote->call(number_, {}, now - plan_->start);
    }
    if (!remote->step(now - plan_->start)) return;
  }
  works_ahead_ = has_asked_ahead_ = false;
  const phase_times::timer timed(plan_->counters->phases, &phase_times::training);
  strategy_->work_ahead();
  count_work();
}

void participant::go_on(time_point now, effects& out) {
  if (telling_ == telling::awaited && timers_.due(timer::listen, now)) {
    timers_.set(timer::listen, now + patience());
    send(*plan_->roster().comes_from(id_, number_), messages::request_update{number_}, out);
  }
  if (!timers_.due(timer::work, now)) return;
  timers_.stop(timer::work);  // it may be left from a round whose work was abandoned
  if (telling_ == telling::working) deliver(out);
}

void participant::work_or_rest(effects& out) {
  timers_.stop(timer::listen);
  if (plan_->roster().drawn(id_, number_)) return work(out);
  stand_still();
}

void participant::skip_work(effects& out) {
  stand_still();
  if (plan_->roster().drawn(id_, number_)) tell(out);
}

void participant::stand_still() {
  const auto score = mine_.score;
  replace_mine(
      {number_, adopted_, {}, score, plan_->fragments().of(strategy_->parameters(), number_)});
  telling_ = telling::told;
}

void participant::work(effects& out) {
  if (const auto& tally = plan_->counters->updates; tally && tally->is_scraped())
    tally->note_awaited(id_, {});  // this step may last an hour
  auto proposed = [this] {
    const phase_times::timer timed(plan_->counters->phases, &phase_times::training);
    return strategy_->propose(number_);
  }();
  if (claims_falsely(plan_->options, id_, false_claim::examples, number_)) {
    proposed.samples = {falsely_claimed_examples};
  }
  if (claims_falsely(plan_->options, id_, false_claim::loss, number_)) proposed.score = 0;
  // Adversaries that eavesdrop need the update before it is packed.
  const bool packed = !proposed.packed.empty() && !plan_->eavesdropper &&
                      proposed.packed_from.same_storage(proposed.parameters);
  replace_mine({number_, adopted_, proposed.samples, proposed.score,
                packed ? std::move(proposed.packed)
                       : plan_->fragments().of(std::move(proposed.parameters), number_)});
  if (plan_->buckets) {
    unmasked_ = std::make_unique<local_update>(
        local_update{number_, strategy_->parameters(), {}, std::move(proposed.exact)});
    // At once, because the run may end here before this node hears that the round has closed.
    if (plan_->home && !proposed.withheld) {
      auto& report = out.reports.emplace_back(made_report(member_report::kind::written));
      report.masked = is_trained(plan_->options, proposed.samples, proposed.score)
                          ? masked_update::trained
                          : masked_update::untrained;
    }
  }
  // Known from here on: whoever hears all members would look at one after the other.
  static_cast<void>(mine_.parameters.all_finite());
  count_work();
  telling_ = proposed.withheld ? telling::withheld : telling::working;
  if (proposed.withheld) return tell(out);
  if (plan_->options.faults.work.count() == 0) return deliver(out);
  timers_.set(timer::work, work_ends_);
  if (const auto lasts = plan_->roster().work(id_);
      plan_->work && plan_->home && lasts >= work_tracker::grace)
    plan_->work->assume_working(id_, lasts);
}

/// Of a round whose proposal nobody was told, nobody is told later either.
void participant::replace_mine(messages::model_update next) {
  if (telling_ != telling::delegated)
    previous_ = telling_ == telling::told ? std::move(mine_) : messages::model_update{};
  mine_ = std::move(next);
}

void participant::deliver(effects& out) {
  timers_.stop(timer::work);
  telling_ = telling::told;
  if (plan_->overlaps(number_)) works_ahead_ = out.again = true;
  if (plan_->eavesdropper && number_ >= plan_->options.adversaries.from_round) {
    const bool liar = plan_->lies(id_);
    out.whispers.push_back({id_, mine_, liar ? strategy_->parameters() : messages::tensor{}});
    if (liar) {
      telling_ = telling::conspired;
      return;
    }
  }
  tell(out);
}

bool participant::take(const forgery& what, effects& out) {
  if (telling_ != telling::conspired || what.round != mine_.round) return false;
  if (what.parameters) mine_.parameters = *what.parameters;
  attack_ = what.learned;
  telling_ = what.parameters ? telling::told : telling::withheld;
  tell(out);
  return true;
}

local_update participant::take_update() {
  mine_.score = std::numeric_limits<double>::quiet_NaN();
  auto update = unmasked_ ? std::move(*unmasked_) : local_update{};
  unmasked_.reset();
  update.samples = std::exchange(mine_.samples, {});
  update.parameters = std::exchange(mine_.parameters, {});
  return update;
}

void participant::beat(time_point now, effects& out) {
  if (!timers_.due(timer::beat, now)) return;
  timers_.set(timer::beat, now + plan_->options.heartbeat.interval);
  tell_all(messages::heartbeat{number_}, out);
}

void participant::send(node_id to, messages::content what, effects& out) const {
  const auto& targets = targets_of_round();
  const auto at = std::lower_bound(targets.begin(), targets.end(), to);
  const bool target = at != targets.end() && *at == to;
  const auto slot = target ? static_cast<std::size_t>(at - targets.begin()) : std::size_t{to.value};
  out.letters.push_back({slot, {id_, to, std::move(what)}});
}

void participant::tell_all(const messages::content& what, effects& out) const {
  const auto& targets = targets_of_round();
  for (std::size_t slot = 0; slot < targets.size(); ++slot) {
    out.letters.push_back({slot, {id_, targets[slot], what}});
  }
}

/// Not kept: among a million nodes, what can be computed is not stored.
const std::vector<node_id>& participant::targets_of_round() const {
  thread_local std::vector<node_id> targets;
  plan_->graph->targets(id_, plan_->adaptive() ? drawn_ : number_, targets);
  return targets;
}

member_report participant::made_report(member_report::kind what) {
  member_report r;
  r.member = id_;
  r.round = number_;
  r.what = what;
  r.refused = std::exchange(refused_, {});
  if (what != member_report::kind::closed) return r;
  r.worked = worked_ - std::exchange(reported_, worked_);
  r.train_score = mine_.score.value();
  if (plan_->evaluated(number_) && plan_->judges(id_, number_)) judge_own(r);
  if (reports_unevaluated_model(*plan_, number_) && plan_->judges(id_, number_))
    r.model = plan_->model_in(strategy_->parameters());
  return r;
}

void participant::judge_own(member_report& r) const {
  constexpr std::size_t particles_max = 16;
  r.model = plan_->model_in(strategy_->parameters());
  if (plan_->device) r.figures = plan_->device->request_evaluation(strategy_->local_model());
  const auto judged = r.figures         ? pending_evaluation::unknown
                      : plan_->external ? plan_->external->evaluate(id_, r.model, number_)
                                        : strategy_->evaluate();
  r.evaluated = true;
  r.loss = judged.loss;
  r.accuracy = judged.accuracy;
  if (!plan_->objective) falsify(plan_->options, r);
  if (!plan_->objective || plan_->options.nodes > positions_nodes_max) return;
  r.positions.resize(particles_max * plan_->dimension);
  r.positions.resize(strategy_->positions(r.positions) * plan_->dimension);
}

messages::duration participant::patience() const {
  const auto deadline = plan_->options.rounds.deadline;
  return deadline.count() > 0 ? deadline : std::chrono::seconds(2);
}

}  // namespace starling::actors
