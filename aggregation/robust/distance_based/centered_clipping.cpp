#include "aggregation/robust/distance_based/centered_clipping.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <limits>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "aggregation/kernels/weighted_mean.hpp"

namespace starling::aggregation {

namespace {

using messages::tensor;

/// a + sign · b, kept finite; in the storage of `a` unless others share it.
tensor shifted(const gathering& heard, tensor a, float sign, const tensor& b) {
  constexpr float most = std::numeric_limits<float>::max();
  const std::span<float> to = a.mutate();
  const std::span<const float> by = b.values();
  kernels::each_chunk(heard.threads(), to.size(), [&](std::size_t begin, std::size_t columns) {
    for (std::size_t k = begin; k < begin + columns; ++k) {
      to[k] = std::clamp(to[k] + sign * by[k], -most, most);
    }
  });
  return a;
}

/// The lower median of the values that have any weight; a minority cannot raise it.
double median_of_weighted(const std::vector<double>& values, const std::vector<double>& weights) {
  std::vector<double> counted;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (weights[i] > 0) counted.push_back(values[i]);
  }
  std::ranges::sort(counted);
  return counted.at((counted.size() - 1) / 2);
}

/// v + share · (mean - v), in the storage of the mean; an empty v is zero.
tensor towards(const gathering& heard, const tensor& v, tensor mean, double share) {
  const std::span<float> out = mean.mutate();
  const std::array<const float*, 2> rows{out.data(), v.values().data()};
  const std::array<double, 2> weights{share, 1 - share};
  const std::size_t count = v.empty() ? 1 : 2;
  kernels::weighted_mean(std::span(rows).first(count), std::span(weights).first(count), 1, out,
                         heard.threads());
  return mean;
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
    v = shifted(heard, std::move(v), 1, heard.origin());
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
    v = towards(heard, v, heard.mean(clipped), share);
    for (std::size_t i = 0; i < due.size(); ++i) {
      counted[i] = (1 - share) * counted[i] + clipped[i] / total;
    }
  }
  for (std::size_t i = 0; i < away.size(); ++i) {
    if (away[i] > radius) heard.judge(i, messages::refusal::clipped, away[i], radius);
  }
  heard.weigh(clipped);
  heard.count(counted);
  carried_ = heard.origin().empty() ? v : shifted(heard, v, -1, heard.origin());
  return heard.combined(std::move(v));
}

}  // namespace starling::aggregation
