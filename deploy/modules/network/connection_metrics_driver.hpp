#pragma once

#include <atomic>
#include <memory>
#include <vector>

#include "actors/metrics/host_metrics_driver.hpp"
#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

/// Shows the counters of a host's present connections. A host may connect several times before its
/// run, each time with new counters, and a page can have each metric only once.
class connection_metrics {
 public:
  explicit connection_metrics(run_state& state) { state.show_metrics(shown_); }

  void operator()(const actors::plan& run) const {
    shown_->latest = std::make_shared<const actors::host_metrics>(run.between_hosts);
  }

 private:
  struct replaceable final : prometheus::Collectable {
    [[nodiscard]] std::vector<prometheus::MetricFamily> Collect() const override {
      const auto metrics = latest.load();
      return metrics ? metrics->Collect() : std::vector<prometheus::MetricFamily>();
    }
    std::atomic<std::shared_ptr<const actors::host_metrics>> latest;
  };

  std::shared_ptr<replaceable> shown_ = std::make_shared<replaceable>();
};

}  // namespace starling::deploy
