#include "actors/metrics/activity.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

namespace {

run_phase phase_of(const activity_sample& sample) {
  if (sample.trains) return run_phase::training;
  if (std::ranges::count(sample.peers, peer_state::transferring, &activity_sample::peer::state) > 0)
    return run_phase::transfer;
  return sample.aggregates ? run_phase::aggregation : run_phase::waiting;
}

}  // namespace

void activity::add(const activity_sample& sample, messages::time_point now) {
  now = std::max(now, last_);
  const auto passed = now - std::exchange(last_, now);
  const auto seen = phase_of(sample);
  totals_[static_cast<std::size_t>(seen)] += passed;
  // A sample that meets a heartbeat does not end a long wait.
  const bool is_brief = seen == run_phase::aggregation && !std::exchange(has_aggregated_, true);
  has_aggregated_ = seen == run_phase::aggregation;
  if (!is_brief && std::exchange(phase_, seen) != seen) phase_began_ = now;
  peers_.resize(sample.peers.size());
  for (std::size_t i = 0; i < peers_.size(); ++i) {
    auto& one = peers_[i];
    one.state = sample.peers[i].state;
    if (!sample.peers[i].is_awaited) {
      one.awaited_since.reset();
      continue;
    }
    one.waited += passed;
    one.awaited_since = one.awaited_since.value_or(now);
  }
}

void activity::close_round(messages::time_point now) {
  round_began_ = phase_began_ = now;
  for (auto& one : peers_) one.awaited_since.reset();
}

bool activity::has_work() const {
  return phase_ != run_phase::waiting || std::ranges::any_of(peers_, [](const peer& one) {
           return one.state == peer_state::computing;
         });
}

}  // namespace starling::actors
