#pragma once

#include <chrono>
#include <cstdint>

#include "messages/timing/backoff.hpp"
#include "messages/types/random.hpp"

namespace starling::actors {

inline constexpr auto retry_first = std::chrono::milliseconds(500);
inline constexpr auto retry_max = std::chrono::seconds(2);

/// How long to wait after `failed` attempts in a row to reach a host: twice as long each time, up
/// to `retry_max`, and by `seed` up to a quarter longer, so that hosts which were cut off together
/// do not all come back at once.
inline std::chrono::milliseconds retry_delay(std::uint64_t failed, std::uint64_t seed) {
  const auto whole = messages::backoff(failed, retry_first, retry_max);
  messages::random_source random(messages::substream(seed, "retry", failed));
  const auto quarter = static_cast<std::uint64_t>(whole.count()) / 4;
  return whole + std::chrono::milliseconds(random.below(quarter + 1));
}

}  // namespace starling::actors
