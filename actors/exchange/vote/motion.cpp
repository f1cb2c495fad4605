#include "actors/exchange/vote/motion.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include "aggregation/kernels/squared_distances.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

using messages::tensor;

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
  return *middle;
}

messages::model_hash hash_of(const tensor& model) {
  messages::content_hash hash;
  hash.add(model.bytes());
  return {hash.digest()};
}

}  // namespace starling::actors
