#include "actors/exchange/vote/motion.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "aggregation/kernels/squared_distances.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

using messages::tensor;

namespace {

/// How far apart rounding alone can put two aggregates of the same values.
template <class Real>
double rounding_distance(std::span<const Real> model) {
  constexpr double units_in_last_place = 16;
  double sum = 0;
  for (const double value : model) sum += value * value;
  if (!std::isfinite(sum)) return 0;
  return units_in_last_place * std::numeric_limits<Real>::epsilon() * std::sqrt(sum);
}

}  // namespace

double distance(const tensor& a, const tensor& b) {
  constexpr double never = std::numeric_limits<double>::infinity();
  if (a.size() != b.size() || a.precision() != b.precision()) return never;
  if (!a.all_finite() || !b.all_finite()) return never;
  if (a.same_storage(b)) return 0;
  if (a.precision() == messages::precision::float32) {
    const aggregation::kernels::rows one{{a.values().data()}, a.size()};
    const aggregation::kernels::in_order alone;
    return std::sqrt(aggregation::kernels::squared_distances_to(one, b.values(), alone).front());
  }
  double sum = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    const double apart = a.doubles()[i] - b.doubles()[i];
    sum += apart * apart;
  }
  return std::sqrt(sum);
}

double reach_of(std::span<const messages::contribution> heard, const tensor& model) {
  if (heard.empty()) return 0;
  std::vector<double> far;
  for (const auto& c : heard) far.push_back(distance(c.parameters, model));
  const auto middle = far.begin() + static_cast<std::ptrdiff_t>(far.size() / 2);
  std::nth_element(far.begin(), middle, far.end());
  // Equal updates would give a radius of 0, although their mean depends on how many were heard.
  const bool narrow = model.precision() == messages::precision::float32;
  return std::max(*middle,
                  narrow ? rounding_distance(model.values()) : rounding_distance(model.doubles()));
}

messages::model_hash hash_of(const tensor& model) {
  messages::content_hash hash;
  hash.add(model.bytes());
  return {hash.digest()};
}

}  // namespace starling::actors
