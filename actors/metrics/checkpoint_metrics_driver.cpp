#include "actors/metrics/checkpoint_metrics_driver.hpp"

#include <utility>

namespace starling::actors {

namespace {

prometheus::MetricFamily family(const char* name, const char* help, prometheus::MetricType type,
                                double value) {
  prometheus::ClientMetric metric;
  (type == prometheus::MetricType::Counter ? metric.counter.value : metric.gauge.value) = value;
  return {name, help, type, {std::move(metric)}};
}

}  // namespace

void checkpoint_metrics::tried(bool written) {
  if (written) last_ = clock::now();
  ++(written ? written_ : failed_);
}

std::vector<prometheus::MetricFamily> checkpoint_metrics::Collect() const {
  using prometheus::MetricType;
  const std::chrono::duration<double> age = clock::now() - last_.load();
  return {family("starling_checkpoint_age_seconds",
                 "Time since the last checkpoint, or since the start if none has been written.",
                 MetricType::Gauge, age.count()),
          family("starling_checkpoints_written_total", "Checkpoints written.", MetricType::Counter,
                 static_cast<double>(written_)),
          family("starling_checkpoints_failed_total", "Checkpoints that could not be written.",
                 MetricType::Counter, static_cast<double>(failed_))};
}

}  // namespace starling::actors
