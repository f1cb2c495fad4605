#pragma once

#include "actors/core/reports/run_event.hpp"
#include "actors/federation/format/run_results.hpp"
#include "actors/federation/site/site_scores.hpp"

namespace starling::actors::federation {

/// What a site has seen of its host, over all attempts. None of it has passed the gate.
struct run_observer {
  struct point {
    std::uint64_t round = 0;
    double loss = 0;
    double accuracy = 0;
    std::uint64_t examples = 0;
  };

  std::uint64_t round = 0;
  std::vector<point> curve;  ///< Thinned out to `curve_points_max`.
  std::vector<attribution> warnings;
  std::map<std::string, double> phases;  ///< Mean seconds of the latest rounds.
  std::string slowest;
  std::optional<run_event> ending;  ///< Of the latest attempt, without its text.

  void see(const run_event& event);
  /// The next phases are those of the rounds from now on.
  void restart_timing();

 private:
  std::uint64_t stride_ = 1;
  std::map<std::string, double> totals_;
  std::map<std::string, double> totals_before_;
  double timed_rounds_ = 0;
};

/// What a host that has succeeded leaves in its report.
struct host_report {
  std::map<std::string, double> figures;  ///< Of rounds, examples, loss, accuracy and rmse.
  json record;                            ///< The hosts' result record.
  bool ended_by_budget = false;
  bool left_rows_out = false;
  bool has_warnings = false;
  bool was_restored = false;  ///< The site's folder, during the run.
  names sites{};              ///< Those of the record; the order may have others by now.
  site_scores scores{};
  site_provenance provenance{};

  /// From run.json, or from the output of an evaluation.
  static host_report read(const json& report);
};

}  // namespace starling::actors::federation
