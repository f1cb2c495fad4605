// An aggregator's part in docs/protocols/healing.md: a root that has lost its model, and children
// that have moved to another host.

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/checkpoint/root_state.hpp"

namespace starling::actors {

/// To repeat the rounds since a regular checkpoint keeps the run exact.
void aggregator::begin_without_replica(messages::time_point now, effects& out) {
  if (const auto last = plan_->counters->last_root.load(); last && last->round > number_.value) {
    number_ = {last->round};
    model_ = last->model;
    if (downlink_) downlink_->replace(origin());
    auto& note = out.reports.emplace_back();
    note.member = id_;
    note.round = number_;
    note.what = member_report::kind::written;
    note.is_fetched = true;
  }
  if (!fetches_model()) return begin_first_round(now, out);
  const auto repeated =
      number_.value > 0 ? std::max<std::uint64_t>(plan_->options.checkpoint.every, 1) : 0;
  begin_fetch({number_.value + repeated + 1}, now, out);
}

void aggregator::begin_fetch(messages::round_number first, messages::time_point now, effects& out) {
  fetch_ = std::make_unique<state_fetch>(fetch_options_of(*plan_, first, origin()), now);
  continue_fetch(now, out);
}

/// Sampled nodes hold the models of different rounds, so it asks until none has a later one.
void aggregator::continue_fetch(messages::time_point now, effects& out) {
  if (fetches_model()) {
    for (const auto peer : fetch_->step(surroundings_of(*plan_, id_), now))
      send(peer, messages::model_request{fetch_->first(), {}}, out);
    if (!fetch_->done()) return;
  }
  const auto ended = std::move(fetch_);
  if (const auto& found = ended->state()) {
    number_ = found->round;
    model_ = found->model;
    has_fetched_ = true;
    return begin_fetch({number_.value + 1}, now, out);
  }
  if (has_fetched_) {
    if (downlink_) downlink_->replace(origin());
    report(0, std::numeric_limits<double>::quiet_NaN(), out);
    out.reports.back().is_fetched = true;
  }
  if (ended->furthest().value > number_.value + 1) {
    auto& note = out.reports.emplace_back();
    note.member = id_;
    note.round = {number_.value + 1};
    note.what = member_report::kind::written;
    note.repeats_until = ended->furthest();
  }
  begin_first_round(now, out);
}

void aggregator::follow_moves(messages::time_point now, effects& out) {
  const auto moves = plan_->home->moves();
  if (std::exchange(moves_seen_, moves) == moves || !collecting_ || buckets_) return;
  for (const auto child : round_.missing()) {
    if (child.value >= plan_->graph->nodes()) call(child, now, out);
  }
}

}  // namespace starling::actors
