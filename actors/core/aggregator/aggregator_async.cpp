// An aggregator without common rounds: each child is called again as soon as it has answered.

#include <algorithm>
#include <utility>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/external/work_tracker.hpp"

namespace starling::actors {

using messages::node_id;
using messages::time_point;

/// Each answer to a call counts once, even where a link or a repeated call has doubled it.
std::optional<messages::refusal> aggregator::refuse_async(node_id from,
                                                          const messages::model_update& u,
                                                          time_point now) {
  const auto slot = slot_of(from);
  if (slot == children_.size()) return messages::refusal::unknown_sender;
  auto& answered = calls_[slot];
  if (u.round <= answered.by) return messages::refusal::duplicate;
  if (const auto why = round_.offer(from, u, now)) return why;
  answered = {never, u.round};
  heard_at_ = now;
  return std::nullopt;
}

/// A buffer of `rounds.buffer` proposals, each discounted by its staleness, moves the model a step
/// of `mixing` towards their combination (Xie et al. 2019, FedAsync).
void aggregator::hear_async(node_id from, const messages::model_update& u, time_point now,
                            effects& out) {
  if (!collecting_ || (plan_->presence && plan_->presence->held())) return;
  if (const auto why = refuse_async(from, u, now)) {
    refused_.push_back(*why == messages::refusal::wrong_shape ? round_.record(from, u, *why)
                                                              : refused_proposal{from, *why});
    // Whoever sends nonsense would send it again at once: its call stays open until it is due.
    if (*why == messages::refusal::too_stale) call(from, now, out);
  }
  const auto& options = plan_->options.rounds;
  const auto usable = workers_ - std::min(workers_, round_.spoilt());
  if (round_.arrived() < std::max<std::size_t>(1, std::min(options.buffer, usable))) return;
  jury_.note(refused_, round_);
  auto heard = round_.take();
  const bool by_samples = plan_->options.aggregation.weights.samples;
  double freshness = 0;
  for (const auto& c : heard) {
    const auto samples = by_samples ? std::max<std::uint64_t>(1, c.samples.value) : 1;
    freshness += c.weight / static_cast<double>(samples);
  }
  freshness /= static_cast<double>(heard.size());
  step_by(heard, options.mixing * freshness, out);
  if (number_.value == plan_->last_round()) return finish(out);
  plan_->live.gate->begun(++number_);
  const auto again = options.buffer > usable ? round_.spoilers() : std::vector<node_id>();
  round_.open(number_, children_, dimension(), now);
  for (const auto& c : heard) call(c.sender, now, out);
  for (const auto& spoiler : again) call(spoiler, now, out);  // a buffer for all waits for them
  show(out);
}

bool aggregator::step_by(std::span<const messages::contribution> heard, double weight,
                         effects& out) {
  auto decided = jury_.decide(heard, number_, origin(), round_.spoilt());
  refused_.insert(refused_.end(), decided.refused.begin(), decided.refused.end());
  held_for_liars_ = decided.held_for_liars;
  if (decided.combined) {
    // Mixing takes the first combination as it is.
    const auto& present = plan_->options.rounds.fedbuff ? origin() : model_;
    auto next = jury_.next_model(present, std::move(decided.combined->parameters), number_, weight);
    model_ = downlink_ ? downlink_->advance(origin(), std::move(next), number_) : std::move(next);
    report(heard.size(), decided.combined->score, out);
  } else {
    report(0, 0, out, std::move(decided.failure));
  }
  out.reports.back().counted = std::move(decided.counted);
  return decided.combined.has_value();
}

std::optional<messages::refusal> aggregator::buffer(node_id from, messages::model_update u,
                                                    time_point now) {
  const auto slot = slot_of(from);
  if (slot == children_.size() || u.round > number_) return messages::refusal::unknown_sender;
  if (u.round <= calls_[slot].by) return messages::refusal::duplicate;
  const auto called = std::exchange(u.round, number_);  // staleness is not counted in rounds
  const auto version = buffer_.called_with(called);
  if (!version) return messages::refusal::too_stale;
  if (plan_->codec) u.parameters = optimizers::update_codec::unpack(u.parameters, version->model);
  if (u.parameters.precision() != messages::precision::float32) {
    return messages::refusal::wrong_shape;
  }
  if (const auto why = round_.offer(from, u, now)) return why;
  calls_[slot] = {never, called};
  heard_at_ = now;
  jury_.note(refused_, round_);
  buffer_.add(std::move(round_.take().front()), *version, plan_->running_statistics);
  return std::nullopt;
}

/// FedBuff. Where fewer members answer than the buffer has places, it does not wait for ever.
void aggregator::hear_buffered(node_id from, const messages::model_update& u, time_point now,
                               effects& out) {
  if (!collecting_ || (plan_->presence && plan_->presence->held())) return;
  if (const auto why = buffer(from, u, now)) {
    refused_.push_back(*why == messages::refusal::wrong_shape ? round_.record(from, u, *why)
                                                              : refused_proposal{from, *why});
    if (*why == messages::refusal::too_stale) call(from, now, out);
    return;
  }
  constexpr std::size_t answers_per_place_max = 4;
  const auto& options = plan_->options.rounds;
  const auto places = std::min(options.buffer, workers_);
  const bool last = number_.value == plan_->last_round();
  const bool overdue = (last || buffer_.answers() >= answers_per_place_max * places) &&
                       buffer_.members() >= jury_.contributions_min(number_, places);
  if (buffer_.members() < places && !overdue) {
    report(0, u.score.value(), out);
  } else if (step_by(buffer_.take(), 1, out)) {
    buffer_.publish({number_.value + 1}, model_);
  }
  if (last) return finish(out);
  plan_->live.gate->begun(++number_);
  round_.open(number_, {}, dimension(), now);
  call(from, now, out);
  show(out);
}

/// Asynchronous: a call or its answer may have been lost, or the child may have come back.
void aggregator::call_overdue(time_point now, effects& out) {
  const auto& options = plan_->options.rounds;
  if (options.deadline.count() == 0) return;
  if (any_working(*plan_) || (plan_->presence && plan_->presence->held())) heard_at_ = now;
  if (now - heard_at_ >= options.deadline * static_cast<int>(plan_->deadlines_missed_max())) {
    return lose_quorum(out);
  }
  for (std::size_t i = 0; i < calls_.size(); ++i) {
    if (calls_[i].due > now) continue;
    if (is_working(*plan_, children_[i])) {
      calls_[i].due = now + options.deadline;
    } else {
      call(children_[i], now, out);
    }
  }
}

}  // namespace starling::actors
