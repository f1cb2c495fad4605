#include "actors/metrics/agent_metrics_driver.hpp"

namespace starling::actors {

std::vector<prometheus::MetricFamily> agent_metrics::Collect() const {
  std::map<std::string, std::vector<prometheus::ClientMetric>> by_name;
  for (const auto& [agent, all] : by_agent()) {
    for (const auto& [what, count] : all) {
      prometheus::ClientMetric one;
      one.label = {{"agent", agent}};
      one.counter.value = static_cast<double>(count);
      auto name = what.substr(0, what.find(' '));
      if (name != what) one.label.push_back({"reason", what.substr(name.size() + 1)});
      if (const auto prefix = name.find("milli"); prefix != std::string::npos) {  // base units
        name.erase(prefix, 5);
        one.counter.value /= 1000;
      }
      by_name[name].push_back(std::move(one));
    }
  }
  std::vector<prometheus::MetricFamily> families;
  for (auto& [name, metrics] : by_name) {
    families.push_back({"starling_agent_" + name + "_total",
                        "Counter per firmware agent:" + name + '.', prometheus::MetricType::Counter,
                        std::move(metrics)});
  }
  return families;
}

}  // namespace starling::actors
