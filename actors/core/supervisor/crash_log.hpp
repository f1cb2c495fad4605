#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/reports/run_result.hpp"

namespace starling::actors {

/// Why members were restarted: the first few causes, each with the first member that had it.
class crash_log {
 public:
  void add(messages::node_id member, const std::string& why) {
    constexpr std::size_t causes_max = 4;
    if (causes_.size() < causes_max && std::ranges::count(causes_, why, &cause::second) == 0)
      causes_.emplace_back(member, why);
  }

  /// A run that has lost its quorum or its program gets them as its detail, any other as warnings.
  void explain(run_result& result, const plan& run) const {
    for (const auto& [member, why] : causes_) {
      const auto is_injected = [id = member](const auto& crash) { return crash.node == id; };
      if (std::ranges::any_of(run.options.faults.crashes, is_injected)) continue;
      const auto text = (member.value < run.graph->nodes() ? "node " : "aggregator ") +
                        std::to_string(member.value) + " has crashed and was restarted: " + why;
      if (result.stopped_by == stop_reason::quorum_lost ||
          result.stopped_by == stop_reason::program_stopped) {
        result.detail += "; " + text;
      } else if (result.stopped_by != stop_reason::node_failed &&
                 result.stopped_by != stop_reason::interrupted) {
        result.warn(run_cause::node_failed, text);
      }
    }
  }

 private:
  using cause = std::pair<messages::node_id, std::string>;
  std::vector<cause> causes_;
};

}  // namespace starling::actors
