#pragma once

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include <memory>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "optimizers/core/gradient/compute_device.hpp"

namespace starling::actors {

/// Shows to Prometheus what a run does with its device. Thread-safe.
class device_metrics : public prometheus::Collectable {
 public:
  /// `run` has a device.
  explicit device_metrics(const plan& run);

  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  std::shared_ptr<const optimizers::compute_device> device_;
  std::shared_ptr<const run_counters> counters_;
};

}  // namespace starling::actors
