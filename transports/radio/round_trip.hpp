#pragma once

#include <deque>

#include "messages/timing/rtt_estimator.hpp"
#include "transports/framing/fragments.hpp"
#include "transports/radio/lora.hpp"

namespace starling::transports {

/// Measures how much later than planned the answers to polls arrive.
///
/// Each poll asks for new symbols, so a fragment identifies its poll even after a retry.
///
/// The timeout is the smoothed delay plus four mean deviations, as in TCP.
class round_trip {
 public:
  static constexpr radio_time timeout_max = std::chrono::minutes(1);

  /// Records a poll whose answer should have arrived at `expected`.
  void polled(const fragment_head& poll, radio_time expected);
  /// Takes a sample if `fragment` is the first answer to a recent poll.
  void received(const fragment_head& fragment, radio_time now);
  /// How long to wait beyond the planned time. Zero before the first sample.
  [[nodiscard]] radio_time timeout() const;

 private:
  struct open_poll {
    fragment_head head;
    radio_time expected;
  };
  std::deque<open_poll> polls_;  ///< Newest first.
  messages::rtt_estimator<radio_time> delay_;
};

}  // namespace starling::transports
