#include "optimizers/core/data/scaling.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <span>

namespace starling::optimizers {
namespace {

using starling::dataset::scaling;

/// What `rows` numbers show, `stride` apart from each other.
struct shown {
  double mean = 0;
  double deviation = 0;
  float least = std::numeric_limits<float>::max();
  float greatest = std::numeric_limits<float>::lowest();
  bool marks = true;  ///< All are 0 or 1.
};

/// One pass over the rows for all columns at once; Welford's (1962) mean and variance do not cancel
/// out where a mean is large beside its deviation.
std::vector<shown> look_at(std::span<const float> rows, std::size_t columns) {
  std::vector<shown> all(columns);
  double count = 0;
  for (; rows.size() >= columns && columns > 0; rows = rows.subspan(columns)) {
    const double share = 1 / ++count;
    for (std::size_t i = 0; i < columns; ++i) {
      const float x = rows[i];
      auto& seen = all[i];
      const double off = x - seen.mean;
      seen.mean += off * share;
      seen.deviation += off * (x - seen.mean);
      seen.least = std::min(seen.least, x);
      seen.greatest = std::max(seen.greatest, x);
      seen.marks = seen.marks && (x == 0 || x == 1);
    }
  }
  for (auto& one : all) one.deviation = std::sqrt(one.deviation / std::max(count, 1.0));
  return all;
}

target_scaling scaling_for(const shown& seen, scaling how) {
  if (seen.marks) return {};
  if (how == scaling::range) {
    return {seen.least, factor_for(static_cast<double>(seen.greatest) - seen.least)};
  }
  const bool changes = seen.least < seen.greatest;
  return {static_cast<float>(seen.mean), changes ? factor_for(seen.deviation) : 1};
}

/// What is far from all that was learned from stays finite.
float scaled(float x, float offset, float factor) {
  constexpr double most = std::numeric_limits<float>::max();
  return static_cast<float>(std::clamp((static_cast<double>(x) - offset) * factor, -most, most));
}

}  // namespace

float factor_for(double width) {
  const auto factor = static_cast<float>(1 / width);
  return std::isfinite(factor) && factor > 0 ? factor : 1;
}

input_scaling find_scaling(const dataset& train, scaling how) {
  input_scaling out;
  if (how == scaling::none || train.size() == 0) return out;
  for (const auto& seen : look_at(train.inputs, train.features)) {
    const auto one = scaling_for(seen, how);
    out.offset.push_back(one.offset);
    out.factor.push_back(one.factor);
  }
  return out;
}

input_scaling alike(std::size_t features, float offset, float factor) {
  return {std::vector<float>(features, offset), std::vector<float>(features, factor)};
}

target_scaling find_target_scaling(const dataset& train, scaling how) {
  if (how == scaling::none || train.classes > 0 || train.size() == 0) return {};
  return scaling_for(look_at(train.targets, 1).front(), how);
}

void apply(const input_scaling& how, dataset& data) {
  if (how.offset.empty()) return;
  for (std::size_t row = 0; row < data.inputs.size(); row += data.features) {
    for (std::size_t i = 0; i < data.features; ++i) {
      data.inputs[row + i] = scaled(data.inputs[row + i], how.offset[i], how.factor[i]);
    }
  }
}

void apply(const target_scaling& how, dataset& data) {
  if (how.offset == 0 && how.factor == 1) return;
  for (float& y : data.targets) y = scaled(y, how.offset, how.factor);
}

}  // namespace starling::optimizers
