#include "actors/metrics/collector_driver.hpp"

#include <dlfcn.h>
#include <pthread.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

// The exposer's web server, CivetWeb, asks for stacks of 100 KiB and has no setting for that. glibc
// takes thread-local storage out of a stack, and OpenBLAS has 60 KiB of it, so a scrape can
// overflow the rest. This replaces glibc's function wherever a collector is linked, and enlarges
// that one size.
extern "C" [[gnu::weak]] int pthread_attr_setstacksize(pthread_attr_t* attributes,
                                                       std::size_t bytes) noexcept {
  constexpr std::size_t civetweb_bytes = 102'400;
  constexpr std::size_t enough_bytes = 8 << 20;  // the usual default
  const auto next = reinterpret_cast<decltype(&pthread_attr_setstacksize)>(
      dlsym(RTLD_NEXT, "pthread_attr_setstacksize"));
  return next(attributes, bytes == civetweb_bytes ? enough_bytes : bytes);
}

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
