#pragma once

#include <utility>
#include <vector>

namespace starling::programs {

/// The rows that have left a group by each point of a grid. Where sites have merged intervals, the
/// true number lies between `least` and `most`.
struct cumulative_count {
  std::vector<double> estimate;
  std::vector<double> least;
  std::vector<double> most;

  [[nodiscard]] double before(std::size_t point) const {
    return point == 0 ? 0 : estimate[point - 1];
  }
  [[nodiscard]] double within(std::size_t point) const { return estimate[point] - before(point); }
  /// Whether `before` is exact.
  [[nodiscard]] bool is_known(std::size_t point) const {
    return point == 0 || least[point - 1] == most[point - 1];
  }
};

struct survival_counts {
  cumulative_count censored;  ///< Its last point has all rows that outlast the grid.
  cumulative_count events;
  double outlasting = 0;  ///< At least so many do.

  [[nodiscard]] double rows() const { return censored.most.back() + events.most.back(); }
  [[nodiscard]] double at_risk(std::size_t point) const {
    return rows() - censored.before(point) - events.before(point);
  }
  /// At each point, bounds on the Kaplan-Meier estimate from the rows' exact times.
  [[nodiscard]] std::vector<std::pair<double, double>> bounds() const;
  [[nodiscard]] survival_counts only_at(const std::vector<std::size_t>& points) const;
};

struct log_rank_test {
  std::vector<double> observed;
  std::vector<double> expected;
  double statistic = 0;
  int degrees = 0;
};

log_rank_test log_rank(const std::vector<survival_counts>& groups);

}  // namespace starling::programs
