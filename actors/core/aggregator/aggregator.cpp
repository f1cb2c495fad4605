#include "actors/core/aggregator/aggregator.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/registry.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;
using messages::time_point;

namespace {

/// From so many nodes on, those who rest are told to let go of their proposals.
constexpr std::size_t population_min = 1000;

bool drawn(const round_roster& roster, node_id node, round_number r) {
  return roster.drawn(node, r);
}

bool observes(const round_roster& roster, node_id node, round_number) {
  return roster.observes(node);
}

/// Whether a particle leaves `node` in `r` or comes to it.
bool moves(const round_roster& roster, node_id node, round_number r) {
  return roster.moves_to(node, r) || roster.comes_from(node, r);
}

}  // namespace

aggregator::aggregator(node_id id, std::shared_ptr<const plan> shared)
    : id_(id),
      parent_(shared->graph->parent(id)),
      plan_(std::move(shared)),
      jury_(id_, plan_),
      round_(plan_->options.rounds, plan_->options.aggregation.weights, plan_->precision),
      buffer_(plan_->options) {
  plan_->graph->sources(id_, round_number{1}, children_);
  std::erase_if(children_, [this](node_id m) { return parent_ && m == *parent_; });
  if (asynchronous()) calls_.resize(children_.size());
  if (plan_->has_backup_roots() && plan_->home->moves_with_root(id_)) term_ = plan_->presence->term;
  const auto roster = plan_->roster();
  workers_ = children_.size() - static_cast<std::size_t>(std::ranges::count_if(
                                    children_, [&](node_id m) { return roster.observes(m); }));
  if (plan_->buckets && children_.front().value < plan_->graph->nodes()) {
    buckets_ = modules().unmask(plan_);
  }
  if (plan_->downlink) {
    downlink_ = std::make_unique<downlink>(
        downlink::options{
            *plan_->downlink, plan_->fragments(), children_.size(), plan_->options.seed,
            plan_->exact_statistics ? plan_->running_statistics : std::span<const std::size_t>()},
        plan_->initial);
  }
}

void aggregator::start(time_point now, effects& out) {
  if (plan_->has_backup_roots() && plan_->home->moves_with_root(id_)) return take_over(now, out);
  if (plan_->resumed) resume();
  if (parent_) return;
  if (plan_->buckets) model_ = origin();  // masks are bound to it, so even round 1 names it
  number_ = {plan_->rounds_before()};
  begin_without_replica(now, out);
}

void aggregator::begin_first_round(time_point now, effects& out) {
  if (term_) return begin_term(out);
  const round_number first{std::exchange(number_, {}).value + 1};
  if (first.value > plan_->last_round()) number_ = {plan_->last_round()};
  if (plan_->options.rounds.fedbuff) buffer_.publish(first, origin());
  begin(first, now, out);
}

void aggregator::hear(const messages::letter& what, time_point now, effects& out) {
  if (const auto* answer = std::get_if<messages::model_snapshot>(&what.what);
      answer != nullptr && !parent_ && fetches_model()) {
    if (!fetch_) return;  // enough others have answered before
    fetch_->hear(what.from, *answer);
    return continue_fetch(now, out);
  }
  if (fetch_) return;  // the children are called again
  if (buckets_ && hear_buckets(what, now, out)) return;
  if (const auto* update = std::get_if<messages::model_update>(&what.what)) {
    if (plan_->roster().observes(what.from)) {
      refused_.push_back({what.from, messages::refusal::observer});
      return;
    }
    if (downlink_ && slot_of(what.from) < children_.size()) downlink_->confirm(slot_of(what.from));
    if (plan_->options.rounds.fedbuff) return hear_buffered(what.from, *update, now, out);
    if (asynchronous()) return hear_async(what.from, *update, now, out);
    return hear_update(what.from, *update, now, out);
  }
  if (const auto* list = std::get_if<messages::range_list>(&what.what)) {
    return hear_list(what.from, *list, now, out);
  }
  if (const auto* range = std::get_if<messages::update_range>(&what.what)) {
    return hear_range(what.from, *range, now, out);
  }
  if (const auto* request = std::get_if<messages::model_request>(&what.what)) {
    return hear_model_request(what.from, *request, now, out);
  }
  if (const auto* beat = std::get_if<messages::heartbeat>(&what.what)) {
    return rewind_child(what.from, beat->round, out);
  }
  if (const auto* request = std::get_if<messages::request_update>(&what.what)) {
    if (parent_ == what.from && request->round == number_) forget_round();
    return;
  }
  const auto* order = std::get_if<messages::start_round>(&what.what);
  const auto* snapshot = std::get_if<messages::model_snapshot>(&what.what);
  if ((order != nullptr || snapshot != nullptr) && parent_ != what.from) {
    refused_.push_back({what.from, messages::refusal::unknown_sender});
    return;
  }
  if (order != nullptr) {
    hear_order(*order, now, out);
  } else if (snapshot != nullptr) {
    hear_snapshot(*snapshot, out);
  }
}

void aggregator::hear_snapshot(const messages::model_snapshot& snapshot, effects& out) {
  const bool last = snapshot.round.value >= plan_->last_round();
  if (last && downlink_) {
    if (take_model(snapshot.model, snapshot.round, out)) send_last_model(snapshot.round, out);
    return;
  }
  for (node_id child : children_) {
    if (last || any_below(child, snapshot.round, observes)) send(child, snapshot, out);
  }
}

void aggregator::hear_order(const messages::start_round& order, time_point now, effects& out) {
  if (order.round > number_) {
    if (take_model(order.model, {order.round.value - 1}, out)) begin(order.round, now, out);
  } else if (!collecting_ && combined_.round == order.round) {
    send(*parent_, combined_, out);  // the first answer was lost
  } else if (order.round < number_ && plan_->home) {
    send(*parent_, messages::heartbeat{number_}, out);  // as a leaf does
  }
}

void aggregator::wake(time_point now, effects& out) {
  if (fetch_) return continue_fetch(now, out);
  if (plan_->home) follow_moves(now, out);
  if (ready_ && (!term_ || number_.value < term_->opens_until)) {
    ready_ = false;
    begin(round_number{number_.value + 1}, now, out);
  }
  if (pulling()) drop_stalled(now);
  progress(now, out);
}

std::optional<time_point> aggregator::next_deadline() const {
  if (fetch_) return fetch_->next_deadline();
  if (!collecting_) return std::nullopt;
  if (buckets_) return messages::earlier(buckets_->next_deadline(), held_until_);
  if (pulling()) return announced_->pull->next_deadline();
  if (!asynchronous()) return round_.next_deadline();
  const auto first = std::min_element(calls_.begin(), calls_.end(),
                                      [](const auto& a, const auto& b) { return a.due < b.due; });
  return first->due == never ? std::nullopt : std::optional(first->due);
}

void aggregator::begin(round_number r, time_point now, effects& out) {
  if (r.value > plan_->last_round()) return finish(out);
  const auto before = std::exchange(number_, r);
  const auto answered = std::exchange(answered_, {});
  plan_->live.gate->begun(r);
  const auto working = working_children(r);
  collecting_ = !working.empty();
  round_.open(r, working, dimension(), now);
  if (buckets_) buckets_->open(r, working, origin(), now);
  announced_.reset();
  unsettled_.clear();
  heard_at_ = now;
  // After a restart, the nodes refuse to repeat a sum that the earlier process has begun.
  was_held_ = buckets_ && plan_->heals() && !std::exchange(has_begun_a_sum_, true);
  // Who has answered the round before lacks its fragment alone.
  const auto news = before.value + 1 == r.value ? plan_->fragments().of(model_, before) : model_;
  for (node_id child : plan_->roster().any_move() ? children_ : working) {
    if (!std::ranges::binary_search(working, child) && !any_below(child, r, moves)) continue;
    if (std::ranges::binary_search(answered, child)) {
      send(child, messages::start_round{r, model_for(child, news)}, out);
    } else {
      call(child, now, out);
    }
  }
  for (node_id child : answered) {
    if (plan_->graph->nodes() < population_min || plan_->best_wins()) break;
    if (!std::ranges::binary_search(working, child)) send(child, messages::heartbeat{r}, out);
  }
  show(out);
  if (collecting_ || parent_) return;
  report(0, 0, out);  // nobody works in this round
  ready_ = out.again = true;
}

void aggregator::call(node_id child, time_point now, effects& out) {
  send(child, messages::start_round{number_, model_for(child, model_)}, out);
  const auto deadline = plan_->options.rounds.deadline;
  if (asynchronous() && deadline.count() > 0) calls_[slot_of(child)].due = now + deadline;
}

void aggregator::hear_update(node_id from, messages::model_update u, time_point now, effects& out) {
  if (u.round > number_) {  // it answers a call from before a restart
    refused_.push_back({from, messages::refusal::late});
    return rewind_child(from, u.round, out);
  }
  if (plan_->codec && collecting_) {
    u.parameters =
        optimizers::update_codec::unpack(u.parameters, plan_->fragments().of(origin(), number_));
  }
  const auto why = collecting_ ? round_.offer(from, u, now) : messages::refusal::late;
  if (why) refused_.push_back(round_.record(from, u, *why));
  if (!collecting_) return;
  if (dimension() == 0 && (!why || why == messages::refusal::wrong_shape))
    settle_shape(from, u, now);
  progress(now, out);
}

/// Tells those who only listen what the round before has come to.
void aggregator::show(effects& out) const {
  if (parent_ || model_.empty() || plan_->options.hosts.list.empty()) return;
  for (node_id child : children_) {
    if (!any_below(child, number_, observes)) continue;
    send(child, messages::model_snapshot{round_number{number_.value - 1}, model_}, out);
  }
}

void aggregator::progress(time_point now, effects& out) {
  if (!collecting_) return;
  if (buckets_) return wake_buckets(now, out);
  if (asynchronous()) return call_overdue(now, out);
  if (pulling()) return continue_pull(now, out);
  note_presence(now);
  switch (round_.judge(now)) {
    case round::verdict::close:
      return announced_ && !announced_->hashes.empty() ? begin_pull(now, out) : close(out);
    case round::verdict::repair:
      return call_again(now, out);
    case round::verdict::overdue:
      return overdue(now, out);
    case round::verdict::wait:
      break;
  }
}

void aggregator::note_presence(time_point now) {
  round_.require(jury_.required_sender(round_.number()));
  const auto absent = jury_.count_absent(round_);
  const bool has_nobody = !parent_ && absent == round_.senders() && plan_->heals();
  round_.note(absent, has_nobody || (plan_->presence && plan_->presence->held()), now);
}

void aggregator::close(effects& out) {
  // An inner aggregator that has lost its quorum still sends up what it has.
  STARLING_ASSERT(collecting_ || parent_, "the root closes a round that is not open");
  collecting_ = false;
  jury_.note(refused_, round_);
  const auto heard = round_.take();
  if (heard.empty() && round_.spoilt() == 0) {
    if (parent_ && plan_->heals()) fail("the hosts of all its children are gone", out);
    return;
  }
  std::vector<node_id> senders;
  senders.reserve(heard.size());
  for (const auto& c : heard) senders.push_back(c.sender);
  // A branch that has failed proves no node bad.
  const auto proven = children_.front().value < plan_->graph->nodes() ? round_.spoilt() : 0;
  conclude(jury_.decide(heard, number_, origin(), proven), std::move(senders), out);
}

/// `senders`: whose updates the rule was given, ascending.
void aggregator::conclude(jury::verdict decided, std::vector<node_id> senders, effects& out) {
  STARLING_ASSERT(!collecting_, "an aggregator concludes a round that is still open");
  refused_.insert(refused_.end(), decided.refused.begin(), decided.refused.end());
  held_for_liars_ = decided.held_for_liars;
  if (!decided.combined) return fail(std::move(decided.failure), out);
  failed_in_a_row_ = 0;
  answered_ = std::move(senders);
  if (auto& next = decided.combined->parameters; !parent_ || plan_->options.server.every_level) {
    next = jury_.next_model(origin(), std::move(next), number_);
    if (parent_) next = plan_->fragments().of(std::move(next), number_);
    if (!parent_ && downlink_) next = downlink_->advance(origin(), std::move(next), number_);
  }
  publish(*std::move(decided.combined), answered_.size(), out);
  if (!plan_->buckets) out.reports.back().counted = std::move(decided.counted);
}

/// The round fails, the model stays; too many in a row, and the run is lost. A parent is told
/// nothing, in so many words: it would wait for this branch otherwise.
void aggregator::fail(std::string why, effects& out) {
  if (!parent_ && !was_held_ && ++failed_in_a_row_ >= plan_->options.rounds.deadlines_missed_max) {
    return lose_quorum(out, std::move(why));
  }
  publish({parent_ ? messages::tensor() : model_, {}}, 0, out, std::move(why));
}

void aggregator::publish(messages::combination combined, std::size_t accepted, effects& out,
                         std::string failure) {
  if (parent_) {
    combined_ = {number_, number_, combined.samples, combined.score,
                 std::move(combined.parameters)};
    report(accepted, combined.score, out, std::move(failure));
    return send(*parent_, combined_, out);
  }
  model_ = std::move(combined.parameters);
  report(accepted, combined.score, out, std::move(failure));
  ready_ = true;
  out.again = true;
}

void aggregator::call_again(time_point now, effects& out) {
  round_.asked(now);
  for (node_id child : round_.missing()) {
    if (!is_working(*plan_, child)) call(child, now, out);
  }
}

void aggregator::overdue(time_point now, effects& out) {
  if (any_working(*plan_)) {
    round_.postpone(now);
  } else {
    round_.extend(now);
  }
  // An aggregator below may be waiting just as long for a silent node, and must close first.
  const auto levels = jury_.may_spare(number_) ? height() : 1;
  if (round_.deadlines_missed() / levels < plan_->deadlines_missed_max()) {
    return call_again(now, out);
  }
  if (jury_.spare_missing(round_)) return progress(now, out);
  const bool something = round_.arrived() >= jury_.contributions_min(number_, round_.arrived());
  lose_quorum(out);
  if (parent_ && something) close(out);
}

void aggregator::lose_quorum(effects& out, std::string why) {
  collecting_ = false;
  member_report r;
  r.member = id_;
  r.round = number_;
  r.what = member_report::kind::quorum_lost;
  r.missing = round_.missing();
  r.refused = std::exchange(refused_, {});
  r.failure = std::move(why);
  out.reports.push_back(std::move(r));
}

void aggregator::report(std::size_t accepted, double score, effects& out, std::string failure) {
  member_report r;
  r.member = id_;
  r.round = number_;
  r.accepted = accepted;
  r.train_score = plan_->buckets ? std::numeric_limits<double>::quiet_NaN() : score;
  r.refused = std::exchange(refused_, {});
  r.held_for_liars = held_for_liars_;
  r.failure = std::move(failure);
  r.senders = buckets_ ? answered_ : jury_.take_senders();
  r.trained_in = jury_.take_trained_in();
  r.stand_ins = jury_.take_stand_ins();
  r.missing = jury_.spared_last().take();
  save_into(r);
  if (!parent_ && plan_->evaluated(number_) && !model_.empty()) {
    r.model = plan_->model_in(model_);
    if (plan_->external) plan_->external->evaluate_all(*plan_, r.model, number_, id_);
    if (plan_->best_wins()) {
      r.evaluated = accepted > 0;
      r.loss = score;
      r.accuracy = std::numeric_limits<double>::quiet_NaN();
    } else if (plan_->evaluate) {
      // With personal layers, the root's model is not the one that the device has.
      if (plan_->device && !plan_->personal_in_round)
        r.figures = plan_->device->request_evaluation(r.model);
      const auto judged = r.figures ? pending_evaluation::unknown : plan_->evaluate(r.model);
      r.evaluated = true;
      r.loss = judged.loss;
      r.accuracy = judged.accuracy;
    }
  }
  out.reports.push_back(std::move(r));
}

void aggregator::finish(effects& out) {
  collecting_ = false;
  // Of a population in one process nobody has a use for it.
  if (!plan_->home && plan_->leaves_take_turns() && plan_->graph->nodes() >= population_min) return;
  send_last_model(number_, out);
}

void aggregator::send(node_id to, messages::content what, effects& out) const {
  // One link per child, in order; the last one leads to the parent.
  out.letters.push_back({slot_of(to), {id_, to, std::move(what)}});
}

std::size_t aggregator::slot_of(node_id child) const {
  const auto at = std::lower_bound(children_.begin(), children_.end(), child);
  const bool found = at != children_.end() && *at == child;
  return found ? static_cast<std::size_t>(at - children_.begin()) : children_.size();
}

std::vector<node_id> aggregator::working_children(round_number r) const {
  std::vector<node_id> working;
  const auto roster = plan_->roster();
  if (!asynchronous() && children_.size() == plan_->graph->nodes() &&
      children_.front().value == 0) {
    return roster.all_drawn(r);  // a star
  }
  for (node_id child : children_) {
    if (asynchronous() ? !roster.observes(child) : any_below(child, r, drawn))
      working.push_back(child);
  }
  return working;
}

std::size_t aggregator::height() const {
  std::size_t levels = 0;
  std::vector<node_id> linked;
  for (auto member = id_; member.value >= plan_->graph->nodes(); ++levels) {
    plan_->graph->sources(member, round_number{1}, linked);
    member = std::ranges::min(linked);  // children have lower numbers than their parent
  }
  return levels;
}

bool aggregator::any_below(node_id member, round_number r, question asked) const {
  if (member.value < plan_->graph->nodes()) return asked(plan_->roster(), member, r);
  std::vector<node_id> below;
  plan_->graph->sources(member, r, below);
  return std::any_of(below.begin(), below.end(), [&](node_id m) {
    return m != plan_->graph->parent(member) && any_below(m, r, asked);
  });
}

}  // namespace starling::actors
