#pragma once

#include <list>

#include "deploy/server/federation/plan/run_plan.hpp"

namespace starling::deploy::federation {

/// All that the hub knows of a run.
struct run_record {
  run_order order;
  std::string reason;  ///< Why it waits, or has ended without a result.
  std::map<std::string, run_status> statuses;
  std::vector<std::pair<std::int64_t, std::string>> log;  ///< With milliseconds since 1970.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(run_record, order, reason, statuses, log)

  run_plan plan;
  bool changed = false;    ///< The order must be stored, and then sent.
  bool disturbed = false;  ///< A connection was lost in this attempt, which explains a failure.
  names news;              ///< Not yet in the log.

  [[nodiscard]] const names& sites() const {
    return order.sites.empty() ? plan.sites : order.sites;
  }
  [[nodiscard]] names in_state(std::initializer_list<std::string_view> states) const;
  void enter(const std::string& state, const std::string& why);
  /// For lists of runs.
  [[nodiscard]] json summary() const;
};

/// Decides when runs start, start again and end: oldest first, as far as their sites have room.
class run_queue {
 public:
  std::list<run_record> runs;  ///< The owner adds them, and removes those that have ended.

  run_record* find(const std::string& id);
  void connect(const std::string& site, std::size_t parallel_runs) {
    online_[site] = parallel_runs;
  }
  void disconnect(const std::string& site);
  void report(const std::string& site, run_status status);
  /// Ends the runs of members that have been removed.
  void apply(const roster& current);
  /// Call it after any of the above.
  void step();

 private:
  void try_start(run_record& run, std::map<std::string, std::size_t>& busy) const;
  void watch(run_record& run) const;
  [[nodiscard]] std::string explain(const run_record& run, const names& sites) const;

  std::map<std::string, std::size_t> online_;
};

}  // namespace starling::deploy::federation
