#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include "actors/metrics/actor_metrics_driver.hpp"

namespace starling {

namespace actors {

/// Several sources of metrics as one, in which each name occurs once. Thread-safe.
class metric_sources final : public prometheus::Collectable {
 public:
  void add(std::shared_ptr<prometheus::Collectable> source);
  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  mutable std::mutex mutex_;
  std::vector<std::shared_ptr<prometheus::Collectable>> sources_;
};

}  // namespace actors

/// The metrics of any number of swarms, for the application's own `prometheus::Exposer`. Every
/// series has the label `swarm`, with the swarm's name. Thread-safe.
///
/// A finished swarm keeps its last values until it is removed, or another of its name starts.
class metrics_collector final : public prometheus::Collectable {
 public:
  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override;

  void remove(const std::string& swarm);

  /// For a run, which holds the name for as long as `running` lives. False: another holds it.
  bool add(const std::string& swarm, std::shared_ptr<prometheus::Collectable> source,
           std::weak_ptr<const void> running);

 private:
  struct entry {
    std::shared_ptr<prometheus::Collectable> source;
    std::weak_ptr<const void> running;
  };

  mutable std::mutex mutex_;
  std::map<std::string, entry> swarms_;
};

}  // namespace starling
