#include "transports/radio/round_trip.hpp"

#include <algorithm>

namespace starling::transports {

void round_trip::polled(const fragment_head& poll, radio_time expected) {
  constexpr std::size_t polls_max = 16;
  if (polls_.size() == polls_max) polls_.pop_back();
  polls_.push_front({poll, expected});
}

void round_trip::received(const fragment_head& fragment, radio_time now) {
  if (fragment.symbols == 0) return;  // a report of missing symbols does not identify its poll
  const auto poll = std::ranges::find_if(polls_, [&](const open_poll& one) {
    return one.head.block == fragment.block && one.head.first == fragment.first;
  });
  if (poll == polls_.end()) return;
  const auto delay = std::clamp(now - poll->expected, radio_time(), timeout_max);
  polls_.erase(poll, polls_.end());
  delay_.sample(delay);
}

radio_time round_trip::timeout() const {
  constexpr radio_time margin_min = std::chrono::milliseconds(20);
  const auto mean = delay_.smoothed();
  if (!mean) return {};
  return std::min(*mean + std::max(4 * delay_.variation(), margin_min), timeout_max);
}

}  // namespace starling::transports
