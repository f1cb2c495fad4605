#pragma once

#include "optimizers/programs/statistics/model_frame.hpp"

namespace starling::programs {

/// Rows in ordered bins, at a site that merges neighbouring bins until they pass its cell rule.
/// Each row then lies between a first and a last bin. A series with too few rows is in no bin.
class merged_bins {
 public:
  /// `bin` and `series` are int64[rows]; a negative series leaves the row out.
  merged_bins(const value& bin, std::int64_t bins, const value& series, std::int64_t series_count);

  /// [series, bins]: the sums of `x` over the rows whose `position` is this bin or an earlier one.
  [[nodiscard]] value cumulative(const value& x, const value& position) const;
  /// The same for counts, with each row spread over the bins around `centre`.
  [[nodiscard]] value spread() const;
  /// Bounds on `x`, whose bins these are, from a finer division of the merged bins. No difference
  /// between the two divisions is a small cell.
  [[nodiscard]] std::pair<value, value> refine(const value& x,
                                               const std::vector<double>& edges) const;
  /// How many rows lie in more than one bin.
  [[nodiscard]] value merged_rows() const;
  /// int64[rows], the same for rows that are merged.
  [[nodiscard]] value block() const;

  value first;
  value last;
  value centre;

 private:
  value series_;
  std::int64_t bins_;
  std::int64_t series_count_;
};

/// `group`, with -1 for the rows of groups whose entry in `withheld` is not 0.
value released_groups(const value& group, const value& withheld);

}  // namespace starling::programs
