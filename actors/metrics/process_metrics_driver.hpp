#pragma once

#include <string>

#include "actors/metrics/actor_metrics_driver.hpp"

namespace starling::actors {

/// What every long-lived process shows: its actors, and the standard metrics `process_…`.
class process_metrics {
 public:
  /// In Prometheus's text format. A figure that cannot be read, as without a free descriptor, is
  /// left out.
  [[nodiscard]] std::string text() const;

 private:
  actor_metrics actors_;
};

}  // namespace starling::actors
