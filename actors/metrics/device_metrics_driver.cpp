#include "actors/metrics/device_metrics_driver.hpp"

#include <cstdint>
#include <utility>

#include "actors/core/device/device_queue_driver.hpp"

namespace starling::actors {

device_metrics::device_metrics(const plan& run)
    : device_(run.device->model().device()), counters_(run.counters) {}

std::vector<prometheus::MetricFamily> device_metrics::Collect() const {
  using enum prometheus::MetricType;
  std::vector<prometheus::MetricFamily> all;
  const auto add = [&all](const char* name, const char* help, prometheus::MetricType type,
                          std::uint64_t value) {
    prometheus::ClientMetric metric;
    (type == Counter ? metric.counter.value : metric.gauge.value) = static_cast<double>(value);
    all.push_back({name, help, type, {std::move(metric)}});
  };
  const auto counts = device_->counts();
  add("starling_device_memory_bytes", "The device's memory that is in use.", Gauge,
      counts.bytes_allocated);
  add("starling_device_memory_limit_bytes", "The device's memory that can be used.", Gauge,
      device_->memory_bytes());
  add("starling_device_uploaded_bytes_total", "Bytes copied to the device.", Counter,
      counts.bytes_uploaded);
  add("starling_device_downloaded_bytes_total", "Bytes copied from the device.", Counter,
      counts.bytes_downloaded);
  add("starling_device_downloaded_tensors_total",
      "Models, updates and moments copied from the device.", Counter, counts.tensors_downloaded);
  add("starling_device_launches_total", "Kernels launched.", Counter, counts.launches);
  add("starling_device_batches_total", "Batches of nodes that have trained together.", Counter,
      counters_->device_batches);
  add("starling_device_requests_total", "Requests for local steps in these batches.", Counter,
      counters_->device_requests);
  add("starling_device_batch_size", "Requests in the last batch.", Gauge,
      counters_->device_batch_size);
  return all;
}

}  // namespace starling::actors
