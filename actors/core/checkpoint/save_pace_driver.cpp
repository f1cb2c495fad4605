#include "actors/core/checkpoint/save_pace_driver.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cmath>
#include <iterator>
#include <utility>

namespace starling::actors {

using messages::round_number;
using messages::time_point;

namespace {

double pace_seconds(messages::duration span) {
  return std::chrono::duration<double>(span).count();
}

}  // namespace

save_pace::save_pace(save_pace_options options, std::function<time_point()> clock)
    : options_(options),
      clock_(std::move(clock)),
      last_closed_(clock_()),
      last_write_(last_closed_),
      write_seconds_(options.write_seconds_guess) {}

std::uint64_t save_pace::stride_in(std::uint64_t round) const {
  if (strides_.empty()) strides_[0] = affordable_stride(pace_seconds(now() - last_write_));
  const auto later = strides_.upper_bound(round);
  return (later == strides_.begin() ? later : std::prev(later))->second;
}

double save_pace::seconds_per_round() const {
  return std::max(round_seconds_.value_or(0), 1e-6);
}

bool save_pace::keeps(round_number saved, round_number r) const {
  const std::scoped_lock lock(mutex_);
  const auto stride = stride_in(r.value);
  return r.value % stride == 0 || r.value / stride > saved.value / stride;
}

void save_pace::count_copy(time_point began) {
  const double seconds = pace_seconds(now() - began);
  const std::scoped_lock lock(mutex_);
  copy_seconds_ += seconds;
}

void save_pace::count_write(time_point began) {
  const double seconds = pace_seconds(now() - began);
  const std::scoped_lock lock(mutex_);
  write_seconds_ += seconds;
}

std::uint64_t save_pace::affordable_stride(double round_seconds) const {
  constexpr double stride_max = 1 << 20;
  const double spent = rounds_kept_ == 0 ? options_.copy_seconds_guess : copy_seconds_;
  if (stop_ || options_.copy_share >= 1 || spent <= pace_seconds(options_.allowance)) return 1;
  const double each = spent / static_cast<double>(std::max<std::uint64_t>(rounds_kept_, 1));
  const double rounds = std::ceil(each / (options_.copy_share * std::max(round_seconds, 1e-6)));
  return std::bit_ceil(static_cast<std::uint64_t>(std::clamp(rounds, 1.0, stride_max)));
}

/// At the last kept round within the interval.
bool save_pace::is_write_due(time_point now) const {
  if (!options_.interval) return false;
  const double since = pace_seconds(now - last_write_);
  const double until_next = static_cast<double>(strides_.rbegin()->second) * seconds_per_round();
  return since + until_next >= pace_seconds(*options_.interval) &&
         since * options_.write_share >= write_seconds_;
}

bool save_pace::round_closed(round_number r, bool is_written, round_gate& gate) {
  constexpr double latest_weight = 0.125;
  const auto time = now();
  return gate.between_rounds([&](round_number next) {
    const std::scoped_lock lock(mutex_);
    const double seconds = pace_seconds(time - std::exchange(last_closed_, time));
    round_seconds_ = std::lerp(round_seconds_.value_or(seconds), seconds, latest_weight);
    closed_round_ = r.value;
    const bool is_kept = is_written || r.value % stride_in(r.value) == 0;
    if (is_kept) ++rounds_kept_;
    // A measured stride grows only after a kept round, so that none is put off for ever.
    const bool may_grow = is_kept || rounds_kept_ == 0;
    if (const auto stride = affordable_stride(seconds_per_round());
        stride < strides_.rbegin()->second || (may_grow && stride > strides_.rbegin()->second))
      strides_[std::max(next.value, r.value + 1)] = stride;
    while (strides_.size() > 1 && std::next(strides_.begin())->first <= r.value)
      strides_.erase(strides_.begin());
    if (!is_written && !(is_kept && is_write_due(time))) return false;
    last_write_ = time;
    write_seconds_ = 0;
    return true;
  });
}

bool save_pace::may_stop(round_gate& gate) {
  constexpr std::chrono::seconds wait_max(10);
  const auto time = now();
  return gate.between_rounds([&](round_number next) {
    const std::scoped_lock lock(mutex_);
    if (stop_) return closed_round_ >= stop_->after_round || time >= stop_->at_latest;
    const double needed =
        static_cast<double>(next.value - std::min(closed_round_, next.value)) * seconds_per_round();
    const bool keeps_all = stride_in(closed_round_) == 1 && strides_.size() == 1;
    if (keeps_all || needed > pace_seconds(wait_max)) return true;
    const auto first = std::max(next.value, closed_round_ + 1);
    strides_.erase(strides_.lower_bound(first), strides_.end());
    strides_[first] = 1;
    const auto wait =
        std::chrono::duration<double>(std::min(1 + 2 * needed, pace_seconds(wait_max)));
    stop_ = pending_stop{first, time + std::chrono::duration_cast<messages::duration>(wait)};
    return false;
  });
}

}  // namespace starling::actors
