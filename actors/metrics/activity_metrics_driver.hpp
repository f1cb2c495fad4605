#pragma once

#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include <prometheus/collectable.h>
#include <prometheus/metric_family.h>

#include "actors/core/plan/plan.hpp"
#include "actors/metrics/activity.hpp"

namespace starling::actors {

/// Shows to Prometheus what a run on real time does now, whom it waits for, and whose updates it
/// does not use. Thread-safe.
class activity_metrics : public prometheus::Collectable {
 public:
  explicit activity_metrics(const plan& run);

  /// Takes twenty samples a second.
  void sample_until(const std::stop_token& stop);
  void close_round();

  [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  [[nodiscard]] activity_sample look() const;
  [[nodiscard]] peer_state state_of(std::size_t host) const;
  void add_peers(const activity& seen, std::vector<prometheus::MetricFamily>& all) const;
  void add_updates(std::vector<prometheus::MetricFamily>& all) const;

  std::shared_ptr<const run_counters> counters_;
  std::shared_ptr<const residence> home_;
  std::shared_ptr<const host_presence> presence_;
  bool is_tree_;
  std::vector<std::string> names_;
  std::vector<std::uint32_t> first_nodes_{0};  ///< By host, and then the number of nodes.
  mutable std::mutex mutex_;
  activity activity_;
};

}  // namespace starling::actors
