#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "actors/core/reports/run_result.hpp"
#include "actors/metrics/metrics_page_driver.hpp"
#include "messages/types/result.hpp"

namespace starling::actors {

struct run_counters;

/// What a running swarm shows to Prometheus, over HTTP at `/metrics`.
///
/// Thread-safe: `closed` and scrapes may overlap. The names, units and help texts are in
/// `docs/reference/metrics.md`.
class swarm_metrics {
 public:
  /// As `metrics_page::listen`.
  static messages::result<std::unique_ptr<swarm_metrics>, std::string> listen(
      const std::string& host_port, const std::string& token = {});

  /// Without a page: only `collectable` shows them.
  swarm_metrics();
  ~swarm_metrics();

  /// Counts one closed round. Loss and accuracy keep their last value where the round was not
  /// evaluated; `restarts` is how many node actors were restarted since the start of the run.
  void closed(const round_report& report, std::uint64_t restarts);

  void ended(const run_result& result);

  /// Shows the totals of sharded aggregation and of the server optimizer's state.
  void show_totals(const run_counters& totals);

  /// Also shows what this collects, from now on.
  void show(std::shared_ptr<prometheus::Collectable> more);

  [[nodiscard]] const metrics_page& page() const;
  /// All that it shows; may outlive this.
  [[nodiscard]] std::shared_ptr<prometheus::Collectable> collectable() const;

 private:
  struct instruments;
  explicit swarm_metrics(std::unique_ptr<instruments> parts);

  std::unique_ptr<instruments> instruments_;
};

}  // namespace starling::actors
