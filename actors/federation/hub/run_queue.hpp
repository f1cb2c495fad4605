#pragma once

#include <list>
#include <set>

#include "actors/federation/format/run_messages.hpp"

namespace starling::actors::federation {

/// All that the hub knows of a run.
struct run_record {
  struct log_line {
    std::string text;
    bool is_warning = false;
  };

  run_order order;
  std::string reason;  ///< Why it waits, or has ended without a result.
  std::map<std::string, run_status> statuses;
  std::vector<std::pair<wall_time, std::string>> log;
  bool recovered = false;  ///< Sites have brought its results back after a restore.
  std::set<std::string> tags;
  wall_time submitted = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(run_record, order, reason, statuses, log, recovered,
                                              tags, submitted)

  run_plan plan;
  bool changed = false;     ///< The order must be stored, and then sent.
  bool ends_links = false;  ///< Its state has changed too.
  bool disturbed = false;   ///< A connection was lost in this attempt, which explains a failure.
  std::optional<wall_time> stalled_since;  ///< It could end, but a site may still answer.
  std::vector<log_line> news;              ///< Not yet in the log.

  [[nodiscard]] const names& sites() const {
    return order.sites.empty() ? plan.sites : order.sites;
  }
  [[nodiscard]] bool involves(const std::string& site) const;
  [[nodiscard]] names in_state(std::initializer_list<site_state> states) const;
  /// Whether the results so far make a result of the run.
  [[nodiscard]] bool has_result() const;
  void enter(run_state state, const std::string& why);
  /// Checks the status and its signatures, and keeps it.
  void take(const std::string& site, run_status status);
  void change_tags(const names& added, const names& removed);
  /// 0 while it waits or runs.
  [[nodiscard]] wall_time ended() const {
    return order.is_active() ? 0 : log.empty() ? submitted : log.back().first;
  }
  /// For lists of runs.
  [[nodiscard]] json summary() const;
};

/// Decides when runs start, start again and end. Researchers take turns, and the runs of each start
/// in their order, as far as their sites have room.
class run_queue {
 public:
  /// How long a run waits for a site whose answer would change how it goes on.
  static constexpr wall_time patience = 30'000;

  std::list<run_record> runs;  ///< The owner adds them, and removes those that have ended.
  std::map<std::string, site_offer> offers;  ///< The latest of each site, by its key.

  run_record* find(const std::string& id);
  void connect(const std::string& site, std::size_t parallel_runs) {
    online_[site] = parallel_runs;
  }
  void disconnect(const std::string& site);
  /// Whether the latest offer of this key came from a release that the hub rejects.
  [[nodiscard]] bool is_outdated(const std::string& peer) const {
    return offers.contains(peer) && offers.at(peer).is_outdated();
  }
  /// Ends the runs of researchers that have been removed. Those of a site go on without it, if they
  /// can.
  void apply(const roster& current);
  /// Call it after any of the above, and as time passes.
  void step(wall_time now);

 private:
  void try_start(run_record& run, std::map<std::string, std::size_t>& busy, wall_time now);
  void watch(run_record& run, wall_time now) const;
  [[nodiscard]] std::string explain(const run_record& run, const names& sites) const;

  std::map<std::string, std::size_t> online_;
  std::map<std::string, std::uint64_t> last_start_;  ///< By researcher.
  std::uint64_t starts_ = 0;
};

}  // namespace starling::actors::federation
