#include "optimizers/search/shared/unit_box.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

namespace starling::optimizers {

using starling::objective::variable;
using starling::objective::variable_kind;

namespace {

/// How many values it has; 0: it is continuous.
double count_of_values(const variable& one) {
  if (one.kind == variable_kind::integer) return one.high - one.low + 1;
  if (one.kind == variable_kind::real || one.kind == variable_kind::logarithmic)
    return one.low == one.high ? 1 : 0;
  return static_cast<double>(one.values.size());
}

}  // namespace

unit_box::unit_box(std::vector<variable> variables, starling::objective::bounds policy)
    : variables_(std::move(variables)) {
  space_.policy = policy;
  for (std::size_t i = 0; i < variables_.size(); ++i) {
    const auto& one = variables_[i];
    const bool is_categorical = one.kind == variable_kind::categorical;
    lowest_.push_back(one.kind == variable_kind::fixed ? fixed_coordinate(one)
                      : is_categorical                 ? 0
                                                       : one.low);
    const double count = count_of_values(one);
    if (count == 1) continue;
    free_.push_back(i);
    // Levels have no order, so the next one is no likelier to be better than any other.
    space_.resolution.push_back(is_categorical ? std::max(0.5, 1 - 2 / count)
                                : count == 0   ? 0
                                               : 1 / count);
  }
  space_.low.assign(free_.size(), 0);
  space_.high.assign(free_.size(), 1);
}

void unit_box::to_point(std::span<const double> unit, std::span<double> point) const {
  std::ranges::copy(lowest_, point.begin());
  for (std::size_t j = 0; j < free_.size(); ++j) {
    const auto& one = variables_[free_[j]];
    const double share = std::fmin(std::fmax(unit[j], 0.0), 1.0);
    double& x = point[free_[j]];
    if (const double count = count_of_values(one); count > 0) {
      x += std::min(std::floor(share * count), count - 1);
    } else if (one.kind == variable_kind::real) {
      x = std::lerp(one.low, one.high, share);
    } else if (share > 0) {
      const double inside = std::exp(std::lerp(std::log(one.low), std::log(one.high), share));
      x = share == 1 ? one.high : std::clamp(inside, one.low, one.high);
    }
  }
}

std::vector<double> unit_box::to_unit(std::span<const double> point) const {
  std::vector<double> unit;
  for (const auto i : free_) {
    const auto& one = variables_[i];
    if (const double count = count_of_values(one); count > 0) {
      unit.push_back((point[i] - lowest_[i] + 0.5) / count);
    } else if (one.kind == variable_kind::real) {
      unit.push_back((point[i] - one.low) / (one.high - one.low));
    } else {
      unit.push_back((std::log(point[i]) - std::log(one.low)) /
                     (std::log(one.high) - std::log(one.low)));
    }
  }
  return unit;
}

std::vector<variable> variables_of(const search_space& box) {
  std::vector<variable> all;
  for (std::size_t i = 0; i < box.dimension(); ++i)
    all.push_back(starling::objective::real('x' + std::to_string(i), box.low[i], box.high[i]));
  return all;
}

}  // namespace starling::optimizers
