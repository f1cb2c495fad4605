#include "optimizers/programs/statistics/merged_bins.hpp"

#include <cmath>

#include "optimizers/programs/recorder/operators.hpp"

namespace starling::programs {

merged_bins::merged_bins(const value& bin, std::int64_t bins, const value& series,
                         std::int64_t series_count)
    : bins_(bins), series_count_(series_count) {
  const auto merged = coarsen(cast(bin), series);
  const auto absent = is_nan(merged[0]);
  const auto position = [&](const value& x) {
    return cast(minimum(maximum(where(absent, 0, x), 0), static_cast<double>(bins - 1)),
                element::int64);
  };
  first = position(merged[0]);
  last = position(merged[1]);
  centre = position(merged[2] + 0.5);
  series_ = where(absent, -1, series);
}

value merged_bins::cumulative(const value& x, const value& position) const {
  const auto bins = static_cast<double>(bins_);
  const auto cell = where(position < bins, series_ * bins + position, -1);
  return cumsum(reshape(sum_by(x, cell, series_count_ * bins_), {series_count_, bins_}), 1);
}

value merged_bins::spread() const {
  // In fewer than five bins, the centre would tell how many rows each has.
  const auto reach = where(last - first < 4, 4, maximum(minimum(centre - first, last - centre), 2));
  const auto begin = maximum(centre - reach, first);
  const auto end = minimum(centre + reach, last) + 1;
  const auto share = 1 / cast(end - begin);
  return cumsum(cumulative(share, begin) - cumulative(share, end), 1);
}

value merged_bins::merged_rows() const {
  return total(cast(first < last));
}

value merged_bins::block() const {
  const auto bins = static_cast<double>(bins_);
  return (series_ * bins + first) * bins + last;
}

std::pair<value, value> merged_bins::refine(const value& x,
                                            const std::vector<double>& edges) const {
  std::vector<double> all{-HUGE_VAL};
  all.insert(all.end(), edges.begin(), edges.end());
  all.push_back(HUGE_VAL);
  const auto bounds = x.owner().constant({std::ssize(all)}, all);
  const auto fine = coarsen(x, block());
  const auto lower = gather(bounds, first), upper = gather(bounds, last + 1);
  return {where(fine[0] < lower, lower, fine[0]), where(fine[1] > upper, upper, fine[1])};
}

value released_groups(const value& group, const value& withheld) {
  return where(gather(withheld, maximum(group, 0)) > 0, -1, group);
}

}  // namespace starling::programs
