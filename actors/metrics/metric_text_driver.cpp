#include "actors/metrics/metric_text_driver.hpp"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

namespace starling::actors {

std::string metric_text(const std::string& name, const char* help, double value) {
  return metric_text(name, help, nullptr, {{"", value}});
}

std::string metric_text(const std::string& name, const char* help, const char* label,
                        const std::map<std::string, double>& series) {
  labelled_series all;
  for (const auto& [key, value] : series) all[{key}] = value;
  std::vector<std::string> labels;
  if (label != nullptr) labels.emplace_back(label);
  return labelled_metric_text(name, help, labels, all);
}

std::string labelled_metric_text(const std::string& name, const char* help,
                                 const std::vector<std::string>& labels,
                                 const labelled_series& series) {
  using prometheus::MetricType;
  prometheus::MetricFamily family{
      .name = name,
      .help = help,
      .type = name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge,
      .metric = {}};
  for (const auto& [key, value] : series) {
    auto& metric = family.metric.emplace_back();
    for (std::size_t i = 0; i < labels.size(); ++i)
      metric.label.push_back({.name = labels[i], .value = key.at(i)});
    metric.counter.value = value;
    metric.gauge.value = value;
  }
  return prometheus::TextSerializer().Serialize({family});
}

std::string build_metric_text() {
  return metric_text("starling_build_info", "Always 1; the version is in the label.", "version",
                     {{STARLING_VERSION, 1}});
}

}  // namespace starling::actors
