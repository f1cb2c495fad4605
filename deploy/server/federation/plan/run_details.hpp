#pragma once

#include "deploy/server/federation/plan/federation_names.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::deploy::federation {

/// A run with its checked result, which is empty while it has none.
struct known_run {
  json state;  ///< As `GET runs/ID` gives it. Its times and tags are the hub's word.
  run_plan plan;
  checked_results results;
  programs::program_results estimates{};  ///< Of a statistic, after `read_estimates`.

  /// `piece` returns the content for a hash. What cannot be shown becomes their `failure`.
  void read_estimates(const std::function<std::string(const std::string&)>& piece);
  /// Its times, settings, tags, figures, and what each site has made it with.
  [[nodiscard]] json details() const;
  /// The mean of the sites' curves, by rows. Without a result, the first site's curve.
  [[nodiscard]] curve_points curve() const;
  /// `run.json` and `rounds.csv`, as far as the sites release their contents.
  [[nodiscard]] std::map<std::string, std::string> directory_files() const;
};

/// What went into a run, as text: its plan, and each site's program and data.
std::map<std::string, std::string> inputs_of(const known_run& run);
/// The inputs that are not the same in all runs, with a value for each; empty where it has none.
std::map<std::string, names> differences_of(const std::vector<known_run>& runs);

/// "2027-03-01 14:05", in UTC; empty for 0.
std::string minute_text(wall_time time);

}  // namespace starling::deploy::federation
