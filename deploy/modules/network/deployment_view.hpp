#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/run_result.hpp"
#include "deploy/report/members/node_labels.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::deploy {

/// Adds to the reports of a run what its members do not know: the names of the nodes and, on a
/// host, the state of the other hosts and the bytes that went to them.
class deployment_view {
 public:
  using round_listener = std::function<void(const round_report&)>;

  /// `tables`: those that the nodes read, where each has its own.
  deployment_view(const actors::plan& run, std::span<const optimizers::member_examples> tables);

  /// Sets what is known before the run: the host, the names, the agents that lie.
  void describe(run_result& result) const;
  /// On a host only. Returns a listener that completes each round and passes it to `next`, which
  /// may be empty. This view must outlive it.
  [[nodiscard]] round_listener completing(round_listener next);
  /// Completes the result, once no more rounds close.
  void complete(run_result& result) const;

 private:
  struct round_totals {
    std::uint64_t bytes = 0;
    std::uint64_t live_nodes = 0;
  };

  [[nodiscard]] host_state state_of(std::size_t host) const;
  void complete(round_report& round);
  void explain_bans(run_result& result) const;

  std::vector<host_options> hosts_;
  std::size_t here_ = 0;
  std::shared_ptr<const actors::host_counters> counters_;  ///< Null in one process.
  node_labels labels_;
  std::uint64_t bytes_before_ = 0;
  std::map<std::uint64_t, round_totals> rounds_;
};

}  // namespace starling::deploy
