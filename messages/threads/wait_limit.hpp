#pragma once

#include <algorithm>
#include <chrono>

namespace starling::messages {

/// A caller's time limit, clamped to between zero and a hundred years. `wait_for` and CAF add it to
/// their clocks without a check, so `milliseconds::max()` would overflow and end the wait at once.
template <class Duration>
constexpr Duration wait_limit(Duration limit) {
  return std::clamp<Duration>(limit, Duration::zero(), std::chrono::hours(24 * 365 * 100));
}

}  // namespace starling::messages
