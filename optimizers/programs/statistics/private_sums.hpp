#pragma once

#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

/// The differentially private sums of one program. They share the options `epsilon` and `delta`
/// equally.
class private_sums {
 public:
  /// `by` may be empty. Throws: std::invalid_argument.
  private_sums(const bundled_options& options, std::size_t releases, std::string by,
               declared_levels levels);

  /// [groups, bins] at the centre, rounded to counts. The bins are the column's levels, if it has
  /// some.
  value histogram(graph& g, const std::string& column, std::vector<double> edges = {}) const;
  /// The counts, means and sums of squared deviations, each [groups, 1], of values cut to the
  /// bounds.
  values moments(graph& g, const std::string& column, const std::vector<double>& bounds) const;

  void report(const program_outputs& outputs, program_results& results) const;

 private:
  value release(graph& g, const std::string& column, attribute_map with, std::int64_t width) const;

  std::string by_;
  declared_levels levels_;
  double epsilon_;
  double delta_;
  double noise_ = 0;
};

/// Throws: std::invalid_argument for `delta` or `bounds` without `epsilon`.
bool wants_privacy(const bundled_options& options);
option_description epsilon_option();
option_description delta_option();

}  // namespace starling::programs
