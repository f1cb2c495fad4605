#pragma once

#include "actors/federation/hub/run_queue.hpp"

namespace starling::actors::federation {

/// Which runs to list: those that meet all of it. It is a query of SQLite's FTS5, so its cost does
/// not grow with the runs that it leaves out.
struct run_query {
  std::string search{};                                       ///< Words, or their beginnings.
  std::vector<std::pair<std::string, std::string>> facets{};  ///< Such as (state, finished).
  wall_time since = 0;                                        ///< Of submission.
  wall_time until = 0;                                        ///< 0: now.
  std::string before{};  ///< Only runs that were submitted before this one, for the next page.
  std::size_t limit = active_runs_max;
  std::string viewer{};  ///< Empty: the operator, who sees all.
  /// Leaves out others' runs without a project, which the viewer can list but not open.
  bool only_own = false;

  /// From the parameters of a URL. Rejects those that it does not know.
  static run_query read(const std::multimap<std::string, std::string>& parameters);
  /// `states`: any of these; empty: all.
  [[nodiscard]] std::string expression(const roster& members, const names& states = {}) const;
};

// The two columns of the index.
std::string indexed_words(const run_record& run);
std::string indexed_facets(const run_record& run);

}  // namespace starling::actors::federation
