#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "messages/assertion.hpp"

namespace starling::messages {

/// Exponential back-off: `first` · 2^`failures`, but at most `limit`. The caller adds jitter.
inline std::chrono::milliseconds backoff(std::uint64_t failures, std::chrono::milliseconds first,
                                         std::chrono::milliseconds limit) {
  STARLING_ASSERT(first.count() > 0, "a back-off must start above zero");
  auto delay = first;
  for (; failures > 0 && delay < limit; --failures) delay *= 2;
  return std::min(delay, limit);
}

}  // namespace starling::messages
