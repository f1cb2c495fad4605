#pragma once

#include <algorithm>
#include <chrono>

#include "messages/timing/rtt_estimator.hpp"
#include "messages/types/time.hpp"

namespace starling::transports {

/// How long to wait for an acknowledgement before sending again.
///
/// Paper: RFC 6298, with a lower bound of 30 ms in the place of 1 s: the other side acknowledges
/// within 5 ms, and timestamps tell which transmission is answered (its section 3).
class round_trip_estimate {
 public:
  static constexpr messages::duration least = std::chrono::milliseconds(30);
  static constexpr messages::duration most = std::chrono::seconds(2);

  /// One measured round trip; ends the backing off.
  void sample(messages::duration rtt) {
    rtt_.sample(rtt);
    timeout_ = std::clamp(smoothed() + 4 * rtt_.variation(), least, most);
  }
  /// After a timeout: twice as long.
  void back_off() { timeout_ = std::min(2 * timeout_, most); }

  [[nodiscard]] messages::duration timeout() const { return timeout_; }
  [[nodiscard]] messages::duration smoothed() const {
    return rtt_.smoothed().value_or(messages::duration());
  }

 private:
  messages::rtt_estimator<messages::duration> rtt_;
  messages::duration timeout_ = std::chrono::seconds(1);
};

}  // namespace starling::transports
