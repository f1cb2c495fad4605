#pragma once

#include <optional>
#include <string>
#include <vector>

#include "deploy/fleet/cluster/cluster_run.hpp"
#include "deploy/fleet/cluster/host_progress.hpp"
#include "deploy/fleet/fleet_results.hpp"

namespace starling::deploy {

struct delivery {
  /// By host. `found` is set only if its own key has signed the report.
  std::vector<fleet_result> results;
  /// The host whose report is now the run's; none if no host has a model of a finished run.
  std::optional<std::size_t> from{};
  std::filesystem::path kept{};  ///< Where an earlier report is now; empty: there was none.
};

/// Verifies the reports in the hosts' folders, and copies the first of a finished run to
/// `run.report()`. Throws: runtime_error where that cannot be written.
delivery deliver(const cluster_run& run, const std::vector<host_progress>& hosts);

}  // namespace starling::deploy
