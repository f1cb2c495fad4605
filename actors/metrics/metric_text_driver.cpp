#include "actors/metrics/metric_text_driver.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

namespace starling::actors {

std::string metric_text(const std::string& name, const char* help, double value) {
  return metric_text(name, help, nullptr, {{"", value}});
}

std::string metric_text(const std::string& name, const char* help, const char* label,
                        const std::map<std::string, double>& series) {
  using prometheus::MetricType;
  prometheus::MetricFamily family{
      .name = name,
      .help = help,
      .type = name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge,
      .metric = {}};
  for (const auto& [key, value] : series) {
    auto& metric = family.metric.emplace_back();
    if (label != nullptr) metric.label.push_back({.name = label, .value = key});
    metric.counter.value = value;
    metric.gauge.value = value;
  }
  return prometheus::TextSerializer().Serialize({family});
}

}  // namespace starling::actors
