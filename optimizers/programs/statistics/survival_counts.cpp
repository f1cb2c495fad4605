#include "optimizers/programs/statistics/survival_counts.hpp"

#include <algorithm>
#include <numeric>

namespace starling::programs {

// The j-th event multiplies the curve by 1 - 1 / (rows - j + 1 - c), with c rows censored before
// it. The curve is lowest with the most events and the largest c, and highest with the fewest of
// both.
std::vector<std::pair<double, double>> survival_counts::bounds() const {
  const auto factor = [&](double from, double to, double gone) {
    return to <= from ? 1 : (rows() - gone - to) / (rows() - gone - from);
  };
  std::vector<std::pair<double, double>> all;
  double low = 1, high = 1, certain = 0;
  std::size_t earliest = 0;  // the first point at which the next event can be
  for (std::size_t point = 0; point < events.most.size(); ++point) {
    const double gone = std::min(censored.most[point], censored.most.back() - outlasting);
    low *= factor(certain, events.least[point], gone);
    while (certain < events.least[point]) {
      while (events.most.at(earliest) <= certain) ++earliest;
      const double next = std::min(events.most[earliest], events.least[point]);
      high *= factor(std::exchange(certain, next), next,
                     earliest == 0 ? 0 : censored.least[earliest - 1]);
    }
    all.emplace_back(low * factor(certain, events.most[point], gone), high);
  }
  return all;
}

survival_counts survival_counts::only_at(const std::vector<std::size_t>& points) const {
  auto fewer = *this;
  for (auto* count : {&fewer.censored, &fewer.events}) {
    for (auto* numbers : {&count->estimate, &count->least, &count->most}) {
      for (std::size_t i = 0; i < points.size(); ++i) (*numbers)[i] = (*numbers)[points[i]];
      numbers->resize(points.size());
    }
  }
  return fewer;
}

log_rank_test log_rank(const std::vector<survival_counts>& groups) {
  const auto k = groups.size();
  std::vector<double> at_risk(k);
  log_rank_test test{std::vector<double>(k), std::vector<double>(k)};
  std::vector<double> covariance(k * k);
  for (std::size_t point = 0; point < groups[0].events.most.size(); ++point) {
    for (std::size_t i = 0; i < k; ++i) at_risk[i] = groups[i].at_risk(point);
    const double n = std::accumulate(at_risk.begin(), at_risk.end(), 0.0);
    double d = 0;
    for (std::size_t i = 0; i < k; ++i) d += groups[i].events.within(point);
    for (std::size_t i = 0; i < k && d > 0; ++i) {
      test.observed[i] += groups[i].events.within(point);
      test.expected[i] += d * at_risk[i] / n;
      const double weight = d * (n - d) / std::max(n - 1, 1.0) * at_risk[i] / n;
      covariance[i * k + i] += weight;
      for (std::size_t j = 0; j < k; ++j) covariance[i * k + j] -= weight * at_risk[j] / n;
    }
  }
  // The covariance is singular, so the quadratic form is taken over the groups that add to its
  // rank, by elimination.
  std::vector<double> excess(k);
  for (std::size_t i = 0; i < k; ++i) excess[i] = test.observed[i] - test.expected[i];
  for (std::size_t i = 0; i < k; ++i) {
    const double pivot = covariance[i * k + i];
    if (pivot <= 1e-9 * test.expected[i]) continue;
    test.statistic += excess[i] * excess[i] / pivot;
    ++test.degrees;
    for (auto row = i + 1; row < k; ++row) {
      const double factor = covariance[row * k + i] / pivot;
      excess[row] -= factor * excess[i];
      for (auto j = i; j < k; ++j) covariance[row * k + j] -= factor * covariance[i * k + j];
    }
  }
  return test;
}

}  // namespace starling::programs
