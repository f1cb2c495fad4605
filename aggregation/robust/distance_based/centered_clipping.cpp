#include "aggregation/robust/distance_based/centered_clipping.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

namespace starling::aggregation {

namespace {

using messages::tensor;

/// The lower median of the values that have any weight; a minority cannot raise it.
double median_of_weighted(const std::vector<double>& values, const std::vector<double>& weights) {
  std::vector<double> counted;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (weights[i] > 0) counted.push_back(values[i]);
  }
  std::ranges::sort(counted);
  return counted.at((counted.size() - 1) / 2);
}

}  // namespace

centered_clipping::centered_clipping(const starling::rule::centered_clipping& options)
    : radius_(options.radius_max()),
      iterations_(std::max<std::size_t>(options.iterations, 1)),
      derives_radius_(options.derive_radius) {
  if (!derives_radius_ && options.radius) derives_radius_ = false;
}

/// The numbers of `carried_`.
std::optional<std::vector<std::byte>> centered_clipping::memory() const {
  const auto numbers = carried_.bytes();
  return std::vector(numbers.begin(), numbers.end());
}

bool centered_clipping::recall(std::span<const std::byte> memory) {
  if (memory.size() % sizeof(float) != 0) return false;
  carried_ = tensor(memory.size() / sizeof(float));
  if (!memory.empty()) std::memcpy(carried_.mutate().data(), memory.data(), memory.size());
  return true;
}

messages::result<messages::combination, rule_error> centered_clipping::decide(gathering& heard) {
  const std::vector<double> due = heard.weights();
  const double total = std::accumulate(due.begin(), due.end(), 0.0);
  if (!(total > 0)) return messages::failure{rule_error::too_few_contributions};
  tensor v = std::exchange(carried_, {});
  if (v.size() != heard.dimension()) {
    v = heard.origin();
  } else if (!heard.origin().empty()) {
    v = heard.matrix_of({heard.origin()}).add_changes(std::move(v), std::array{1.0});
  }
  std::vector<double> away;
  std::vector<double> clipped(due.size());
  std::vector<double> counted(due.size());  // what v holds of each row
  const bool derives = derives_radius_.value_or(heard.revised());
  double radius = radius_;
  for (std::size_t step = 0; step < iterations_; ++step) {
    away = heard.squared_distances_to(v);
    if (derives) radius = std::min(radius_, std::sqrt(median_of_weighted(away, due)));
    for (std::size_t i = 0; i < due.size(); ++i) {
      away[i] = std::sqrt(away[i]);
      clipped[i] = away[i] > radius ? due[i] * (radius / away[i]) : due[i];
    }
    const double share = std::accumulate(clipped.begin(), clipped.end(), 0.0) / total;
    v = heard.matrix().blend(heard.mean(clipped), share, v, 1 - share);
    for (std::size_t i = 0; i < due.size(); ++i) {
      counted[i] = (1 - share) * counted[i] + clipped[i] / total;
    }
  }
  for (std::size_t i = 0; i < away.size(); ++i) {
    if (away[i] > radius) heard.judge(i, messages::refusal::clipped, away[i], radius);
  }
  heard.weigh(clipped);
  heard.count(counted);
  carried_ = heard.origin().empty()
                 ? v
                 : heard.matrix_of({heard.origin()}).add_changes(v, std::array{-1.0});
  return heard.combined(std::move(v));
}

}  // namespace starling::aggregation
