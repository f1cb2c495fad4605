#pragma once

#include "deploy/server/federation/plan/run_results.hpp"

namespace starling::deploy::federation {

// What a site passes on of its host's output. Only numbers, names of sites and keys, and fixed
// sentences leave, because any other text may quote a cell.

/// Reads a host's log.
class host_log {
 public:
  /// `is_private`: the loss, the accuracy and notes on the data stay at the site.
  explicit host_log(bool is_private) : is_private_(is_private) {}

  void read(std::string_view text);
  /// For a host that has ended with this exit status.
  [[nodiscard]] std::string failure(int status) const;

  std::uint64_t round = 0;
  curve_points curve;
  names notes;
  unsigned metrics_port = 0;

 private:
  void read_line(const std::string& line);

  bool is_private_;
  std::string unfinished_;
  std::string cause_;
  std::string key_;
  std::uint64_t stride_ = 1;
};

/// Follows a host's metrics.
struct round_timing {
  std::map<std::string, double> totals;

  /// Sets the phases of the rounds since the last call, and the slowest site.
  void read(const std::string& metrics, const names& sites, run_status& into);
};

/// From run.json or the output of `starling evaluate`. Figures of too few rows are withheld.
void add_figures(const json& report, bool is_private, std::size_t smallest_cell, site_result& into);

/// The model's file without what describes this site's rows, so equal models have equal files.
std::string released_model(const std::string& bytes);

}  // namespace starling::deploy::federation
