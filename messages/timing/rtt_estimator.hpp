#pragma once

#include <chrono>
#include <optional>

namespace starling::messages {

/// The smoothed round-trip time and its mean deviation. Each protocol derives its own timeout.
///
/// RFC: 6298, section 2.
template <class Duration>
class rtt_estimator {
 public:
  void sample(Duration rtt) {
    variation_ = smoothed_ ? (3 * variation_ + std::chrono::abs(*smoothed_ - rtt)) / 4 : rtt / 2;
    smoothed_ = smoothed_ ? (7 * *smoothed_ + rtt) / 8 : rtt;
  }

  /// None before the first sample.
  [[nodiscard]] std::optional<Duration> smoothed() const { return smoothed_; }
  [[nodiscard]] Duration variation() const { return variation_; }

 private:
  std::optional<Duration> smoothed_;
  Duration variation_{};
};

}  // namespace starling::messages
