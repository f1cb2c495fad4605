#include "actors/metrics/collector_driver.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace starling {

namespace {

/// The text format has each name once: what several collect under one name belongs together.
void add_family(std::vector<prometheus::MetricFamily>& all, prometheus::MetricFamily&& one) {
  const auto same = std::ranges::find(all, one.name, &prometheus::MetricFamily::name);
  if (same == all.end()) return all.push_back(std::move(one));
  std::ranges::move(one.metric, std::back_inserter(same->metric));
}

}  // namespace

void actors::metric_sources::add(std::shared_ptr<prometheus::Collectable> source) {
  const std::scoped_lock lock(mutex_);
  sources_.push_back(std::move(source));
}

std::vector<prometheus::MetricFamily> actors::metric_sources::Collect() const {
  std::vector<prometheus::MetricFamily> all;
  const std::scoped_lock lock(mutex_);
  for (const auto& source : sources_) {
    for (auto& family : source->Collect()) add_family(all, std::move(family));
  }
  return all;
}

std::vector<prometheus::MetricFamily> metrics_collector::Collect() const {
  std::vector<prometheus::MetricFamily> all;
  const std::scoped_lock lock(mutex_);
  for (const auto& [name, one] : swarms_) {
    for (auto& family : one.source->Collect()) {
      for (auto& series : family.metric) series.label.push_back({"swarm", name});
      add_family(all, std::move(family));
    }
  }
  return all;
}

void metrics_collector::remove(const std::string& swarm) {
  const std::scoped_lock lock(mutex_);
  swarms_.erase(swarm);
}

bool metrics_collector::add(const std::string& swarm,
                            std::shared_ptr<prometheus::Collectable> source,
                            std::weak_ptr<const void> running) {
  const std::scoped_lock lock(mutex_);
  auto& one = swarms_[swarm];
  if (!one.running.expired()) return false;
  one = {std::move(source), std::move(running)};
  return true;
}

}  // namespace starling
