#include "actors/metrics/rendezvous_metrics_driver.hpp"

#include <map>
#include <string>
#include <string_view>

namespace starling::actors {

namespace {

const std::map<std::string_view, const char*> rendezvous_helps = {
    {"enrolled", "Hosts currently registered."},
    {"members", "Swarm hosts currently announced to other hosts."},
    {"introduced", "Pairs of hosts introduced to each other."},
    {"relayed", "Datagrams relayed between hosts that have no direct path."},
    {"refused", "Datagrams rejected, by reason."},
};

}  // namespace

std::vector<prometheus::MetricFamily> rendezvous_metrics::Collect() const {
  std::vector<prometheus::MetricFamily> all;
  for (const auto& [said, count] : of_.counts()) {
    const auto space = said.find(' ');
    const auto name = said.substr(0, space);
    const bool total = name != "enrolled" && name != "members";
    const auto full = "starling_rendezvous_" + name + (total ? "_total" : "");
    if (all.empty() || all.back().name != full) {
      all.emplace_back();
      all.back().name = full;
      all.back().help = rendezvous_helps.at(name);
      all.back().type = total ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;
    }
    prometheus::ClientMetric metric;
    if (space != std::string::npos) metric.label.push_back({"reason", said.substr(space + 1)});
    (total ? metric.counter.value : metric.gauge.value) = static_cast<double>(count);
    all.back().metric.push_back(std::move(metric));
  }
  return all;
}

}  // namespace starling::actors
