#pragma once

#include <algorithm>
#include <deque>

#include "transports/radio/lora.hpp"

namespace starling::transports {

/// Keeps one transmitter within its duty cycle in every window of an hour, wherever that begins.
class airtime_ledger {
 public:
  explicit airtime_ledger(double duty)
      : budget_(static_cast<radio_time::rep>(duty * 3.6e9)), unlimited_(duty >= 1) {}

  [[nodiscard]] radio_time budget() const { return budget_; }
  /// When `airtime`, at most the budget, may begin.
  [[nodiscard]] radio_time earliest(radio_time now, radio_time airtime) const {
    auto over = total_ + airtime - budget_;
    for (auto one = spent_.begin(); over.count() > 0 && one != spent_.end(); ++one) {
      over -= one->airtime;
      now = std::max(now, one->end + window);
    }
    return now;
  }
  /// `end`: by when it is over; not before that of the last.
  void spend(radio_time airtime, radio_time end) {
    if (unlimited_) return;
    spent_.push_back({airtime, end});
    for (total_ += airtime; spent_.front().end + window <= end; spent_.pop_front())
      total_ -= spent_.front().airtime;
  }

  /// A minute more, for timers that fire late and answers of a busy agent.
  static constexpr radio_time window = std::chrono::minutes(61);

 private:
  struct entry {
    radio_time airtime, end;
  };
  radio_time budget_;
  bool unlimited_;
  radio_time total_{};
  std::deque<entry> spent_;
};

/// A gateway's channel: one turn at a time, first come, first served.
class airtime_scheduler {
 public:
  explicit airtime_scheduler(double duty) : duty_(duty), gateway_(duty) {}

  [[nodiscard]] double duty() const { return duty_; }
  /// Counts a transmission of an earlier run, before the first turn and in the order of `end`.
  void restore(radio_time airtime, radio_time end) { gateway_.spend(airtime, end); }
  /// When the gateway transmits for `sending`; then nobody else is called for `listening`.
  radio_time reserve(radio_time now, radio_time sending, radio_time listening) {
    const auto start = gateway_.earliest(std::max(now, free_), sending);
    gateway_.spend(sending, start + sending);
    free_ = start + sending + listening;
    return start;
  }
  /// Leaves the channel unused for `length`, after the turns that are reserved.
  void pause(radio_time now, radio_time length) { free_ = std::max(now, free_) + length; }

 private:
  double duty_;
  airtime_ledger gateway_;
  radio_time free_{};
};

}  // namespace starling::transports
