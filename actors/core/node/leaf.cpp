#include "actors/core/node/leaf.hpp"

#include <utility>
#include <variant>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/exchange/ranges/range_source.hpp"
#include "optimizers/core/federated/model_changes.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

leaf::leaf(node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation)
    : participant(id, std::move(shared), incarnation), parent_(*plan_->graph->parent(id)) {
  if (plan_->buckets) bucket_ = modules().mask_leaf(id_, plan_);
}

void leaf::start(time_point now, effects& out) {
  if (incarnation_ == 0 && plan_->resumed) resume(read_extras(*plan_, id_, {}).saved_in);
  begin_to_beat(now);
  beat(now, out);
}

void leaf::hear(const messages::letter& what, time_point now, effects& out) {
  if (const auto r = std::exchange(called_, std::nullopt)) begin_round(*r, now, out);
  const auto* order = std::get_if<messages::start_round>(&what.what);
  const auto* snapshot = std::get_if<messages::model_snapshot>(&what.what);
  if (const auto* request = std::get_if<messages::request_update>(&what.what)) {
    if (what.from == parent_ && request->round == number_) forget_round();
    hand_over_again(what.from, request->round, out);
  } else if (const auto* particle = std::get_if<messages::hand_over>(&what.what)) {
    if (!take(what.from, *particle, out)) return;
    save_if_resting(out);
    go_on(now, out);
  } else if (const auto* over = std::get_if<messages::heartbeat>(&what.what)) {
    if (what.from == parent_ && over->round > number_ && !unsent()) rest(over->round);
  } else if (const auto* ranges = std::get_if<messages::range_request>(&what.what)) {
    if (what.from == parent_) send_ranges(*ranges, out);
  } else if (const auto* packet = std::get_if<messages::bucket_packet>(&what.what);
             packet != nullptr && bucket_ && what.from == parent_) {
    answer_bucket(*packet, out);
  } else if (const auto* wanted = std::get_if<messages::model_request>(&what.what);
             wanted != nullptr && plan_->heals() && !plan_->graph->parent(what.from)) {
    const auto model = adopted_ >= wanted->round ? strategy_->parameters() : messages::tensor();
    send(what.from, messages::model_snapshot{adopted_, model}, out);
  } else if (std::holds_alternative<messages::model_update>(what.what)) {
    return;
  } else if (what.from != parent_ || (order == nullptr && snapshot == nullptr)) {
    // A call to work, or a model to adopt, comes from one's parent or from a liar; nobody votes.
    refuse(what.from, messages::refusal::unknown_sender);
    out.reports.push_back(made_report(member_report::kind::written));
  } else if (awaits_work_ahead()) {
    std::erase_if(deferred_,
                  [&](const auto& one) { return one.what.index() == what.what.index(); });
    deferred_.push_back(what);
  } else if (order != nullptr) {
    hear_start(*order, now, out);
  } else if (const auto model = unpack_model(snapshot->model, snapshot->round, out)) {
    adopt(*model, snapshot->round, out);
  }
}

void leaf::send_ranges(const messages::range_request& request, effects& out) const {
  if (telling_ != telling::told || bucket_) return;
  for (auto& part : answer_ranges(mine_, request)) send(parent_, std::move(part), out);
}

std::optional<messages::tensor> leaf::unpack_model(const messages::tensor& sent, round_number r,
                                                   effects& out) const {
  const bool packed =
      (plan_->codec || plan_->downlink) && sent.precision() == messages::precision::float64;
  if (!packed) return sent;
  if (r < adopted_) return messages::tensor();
  optimizers::model_digest held;
  if (const auto changes = optimizers::unpack_changes(sent)) {
    auto model = optimizers::apply_changes(*changes, strategy_->parameters());
    if (model) return *std::move(model);
    held = model.error();
  }
  send(parent_, messages::model_request{{r.value + 1}, {held.value}}, out);
  return std::nullopt;
}

void leaf::hear(const forgery& what, time_point now, effects& out) {
  if (take(what, out)) go_on(now, out);
}

/// Nobody asks for its proposals any more: in a large population they would fill the memory.
void leaf::rest(round_number r) {
  number_ = r;
  mine_.parameters = {};
}

/// The parent has restarted from an earlier round: its next call counts, whatever its number.
void leaf::forget_round() {
  number_ = adopted_ = {};
  mine_ = {};
  if (bucket_) bucket_->rewind();
  telling_ = telling::told;
  timers_.stop(timer::work);
  timers_.stop(timer::listen);
}

void leaf::wake(time_point now, effects& out) {
  if (const auto r = std::exchange(called_, std::nullopt)) begin_round(*r, now, out);
  if (has_worker_answered(now)) begin_work(now, out);
  work_ahead(now);
  for (const auto& order : std::exchange(deferred_, {})) hear(order, now, out);
  go_on(now, out);
  beat(now, out);
}

std::optional<time_point> leaf::next_deadline() const {
  return next_own_deadline();
}

void leaf::hear_start(const messages::start_round& s, time_point now, effects& out) {
  if (s.round < number_) {
    // Overtaken by a later call, unless the parent's host has restarted: only the parent knows.
    if (plan_->home) send(parent_, messages::heartbeat{number_}, out);
    return;
  }
  if (asynchronous() && unsent()) return;  // called again for being slow
  // Firmware answers within the round, if only with the model as it is.
  const bool works =
      telling_ == telling::working || (telling_ == telling::delegated && !has_firmware());
  // The rounds take it for silent, and wait for it again once its update arrives, however late.
  if (works && s.round.value <= plan_->last_round() &&
      plan_->options.rounds.spares_silent_senders() &&
      plan_->live.rules->at(s.round)->byzantine(plan_->graph->nodes()) > 0) {
    return;
  }
  const auto roster = plan_->roster();
  if (roster.away(id_, s.round)) return;
  const bool waits = telling_ == telling::awaited || telling_ == telling::delegated;
  if (s.round == number_ && (waits || mine_.round == number_)) {
    const bool told = telling_ == telling::told && roster.drawn(id_, number_);
    if (told) send_update(out);  // the first answer was lost
    return;
  }
  const round_number before{s.round.value - 1};
  const auto parts = plan_->fragments();
  const auto model = unpack_model(s.model, before, out);
  if (!model) return;
  const bool fragment = parts.is_fragment(*model, before);
  if (fragment && number_ != before) return;  // it lacks the others; the next call has them all
  // A straggler may be called again before it ever sends an update.
  if (works || telling_ == telling::conspired) write_down(out);
  if (bucket_) bucket_->end();
  renew(s.round);
  adopt(fragment ? parts.with(strategy_->parameters(), *model, before) : *model, before, out);
  if (s.round.value > plan_->last_round()) return timers_.stop_all();
  // A script blocks for its whole round, and its host's checkpoint of the last one must not wait.
  if (plan_->options.script.enabled() && plan_->root_elsewhere() && !out.reports.empty()) {
    called_ = s.round;
    out.again = true;
    return;
  }
  begin_round(s.round, now, out);
}

void leaf::begin_round(round_number r, time_point now, effects& out) {
  enter(r);
  mine_.parameters = {};  // only peers are asked for an earlier one
  if ((has_firmware() || plan_->roster().drawn(id_, number_)) && delegate(now)) return;
  if (begin_work(now, out)) save_if_resting(out);
}

/// A leaf that is not sampled is still called when a particle moves to it, and must save that.
void leaf::save_if_resting(effects& out) {
  if (!plan_->roster().drawn(id_, number_)) write_down(out);
}

void leaf::adopt(const messages::tensor& model, round_number r, effects& out) {
  if (r < adopted_ || model.empty()) return;
  messages::combination whole;
  whole.parameters = model;
  strategy_->adopt(whole, r);
  const bool news = r > adopted_;
  adopted_ = r;
  if (!news || !plan_->root_elsewhere()) return;
  number_ = r;
  out.reports.push_back(made_report(member_report::kind::closed));
}

void leaf::tell(effects& out) {
  write_down(out);
  if (telling_ != telling::told) return;
  // Beside the root it reports no closed round, and its host must hear whether it has trained.
  if (bucket_ && plan_->home && !plan_->root_elsewhere())
    out.reports.push_back(made_report(member_report::kind::written));
  if (bucket_ && !bucket_->begin(take_update())) return;
  if (plan_->codec) {  // has no effect on what error feedback has packed
    const auto base = plan_->fragments().of(strategy_->parameters(), number_);
    mine_.parameters = plan_->codec->pack(mine_.parameters, base, id_, number_);
  }
  send_update(out);
}

void leaf::send_update(effects& out) const {
  if (bucket_) return answer_bucket(keys_request(number_), out);
  send(parent_, announce_update(*plan_, parent_, mine_), out);
}

void leaf::answer_bucket(const messages::bucket_packet& asked, effects& out) const {
  if (auto answer = bucket_->answer(asked)) send(parent_, *std::move(answer), out);
}

/// Before its proposal goes up: so the monitor has it before the root can close the round.
void leaf::write_down(effects& out) {
  if (!saves_after(*plan_, number_, saved_)) return;
  member_report r;
  r.member = id_;
  r.round = number_;
  r.what = member_report::kind::written;
  save_state(r);
  r.extras = write_extras({number_, {}}, {});
  out.reports.push_back(std::move(r));
}

void leaf::exchange(archive& a) {
  participant::exchange(a);
  if (bucket_) bucket_->exchange(a);
}

}  // namespace starling::actors
