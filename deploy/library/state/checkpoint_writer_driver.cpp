#include "deploy/library/state/checkpoint_writer_driver.hpp"

#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

checkpoint_writer::checkpoint_writer(const actors::plan& run, bool may_skip,
                                     std::function<void(const actors::checkpoint&)> write)
    : counters_(run.counters),
      gate_(run.live.gate),
      every_(run.options.checkpoint.every),
      last_round_(run.options.rounds.max),
      // A round that is repeated would spend privacy twice, or be refused its secure sum.
      skips_(may_skip && every_ > 0 && !run.options.privacy.enabled() &&
             !run.options.secure_aggregation.enabled),
      write_(std::move(write)) {
  round_closed(run.rounds_before());
}

void checkpoint_writer::take(const actors::checkpoint& due) {
  if (due.round.value >= last_round_) return;
  finish();
  writing_ = std::async(std::launch::async, [this, due] {
    constexpr int rest_factor = 49;
    const auto began = transports::now();
    write_(due);
    const auto now = transports::now();
    return now + rest_factor * (now - began);
  });
}

void checkpoint_writer::round_closed(std::uint64_t round) {
  // The checkpoint of a round comes after the news that it has closed.
  const std::uint64_t chosen = counters_->next_checkpoint;
  if (!skips_ || (chosen != 0 && round <= chosen)) return;
  if (writing_.valid() && writing_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return;
  finish();
  if (transports::now() < rest_until_) return;
  // No member has begun that round, so all of them save their state after it.
  gate_->between_rounds([&](messages::round_number next) {
    counters_->next_checkpoint = (std::max(next.value, round + 1) + every_ - 1) / every_ * every_;
  });
}

void checkpoint_writer::finish() {
  if (writing_.valid()) rest_until_ = writing_.get();
}

}  // namespace starling::deploy
