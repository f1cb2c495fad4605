#include "actors/core/task/crowd.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "aggregation/robust/coordinate_wise/trimmed_mean.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

using messages::tensor;

tensor mean_of(const std::vector<tensor>& models) {
  if (models.empty()) return {};
  const auto& first = models.front();
  const bool one = std::all_of(models.begin(), models.end(),
                               [&first](const tensor& m) { return m.same_storage(first); });
  if (one) return first;
  std::vector<double> sum(first.size(), 0.0);
  for (const auto& m : models) {
    const auto values = m.values();
    STARLING_ASSERT(values.size() == sum.size(), "models of different sizes have no mean");
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += static_cast<double>(values[i]);
  }
  tensor mean = tensor::uninitialised(first.size());
  const auto out = mean.mutate();
  const double scale = 1.0 / static_cast<double>(models.size());
  for (std::size_t i = 0; i < sum.size(); ++i) out[i] = static_cast<float>(sum[i] * scale);
  return mean;
}

tensor robust_mean_of(const std::vector<tensor>& models, std::size_t liars) {
  if (models.size() < 3 || liars == 0) return mean_of(models);
  liars = std::min(liars, (models.size() - 1) / 2);
  const tensor* candidate = &models.front();  // Boyer and Moore's majority vote
  std::size_t lead = 0;
  for (const auto& model : models) {
    if (lead == 0) candidate = &model;
    lead = model == *candidate ? lead + 1 : lead - 1;
  }
  const auto holders = static_cast<std::size_t>(std::ranges::count(models, *candidate));
  if (holders + liars >= models.size()) return *candidate;
  std::vector<messages::contribution> all;
  all.reserve(models.size());
  for (const auto& model : models)
    all.push_back({{static_cast<std::uint32_t>(all.size())}, model, {1}, 1});
  auto combined = aggregation::trimmed_mean().combine(all, liars);
  return combined ? std::move(combined->parameters) : mean_of(models);
}

double median_of(std::vector<double> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::nth_element(values.begin(), middle, values.end());
  if (values.size() % 2 == 1) return *middle;
  return std::midpoint(*middle, *std::max_element(values.begin(), middle));
}

double mean_distance_to_centre(std::span<const double> points, std::size_t d) {
  const auto n = points.size() / d;
  std::vector<double> centre(d);
  for (std::size_t i = 0; i < points.size(); ++i) centre[i % d] += points[i];
  for (double& x : centre) x /= static_cast<double>(n);
  double sum = 0;
  for (std::size_t i = 0; i < n; ++i) {
    double squares = 0;
    for (std::size_t k = 0; k < d; ++k) {
      const double apart = points[i * d + k] - centre[k];
      squares += apart * apart;
    }
    sum += std::sqrt(squares);
  }
  return sum / static_cast<double>(n);
}

}  // namespace starling::actors
