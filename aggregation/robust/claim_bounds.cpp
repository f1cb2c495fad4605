#include "aggregation/robust/claim_bounds.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <numeric>

#include "messages/assertion.hpp"

namespace starling::aggregation {

namespace {

std::size_t minority_of(std::size_t count, std::size_t byzantine) {
  STARLING_ASSERT(count > 0, "there are no claims to bound");
  return std::min(byzantine, (count - 1) / 2);
}

bool less_with_nan_last(double a, double b) {
  return a < b || (!std::isnan(a) && std::isnan(b));
}

std::pair<double, double> trimmed_range(std::vector<double> values, std::size_t byzantine) {
  const auto f = minority_of(values.size(), byzantine);
  std::sort(values.begin(), values.end(), less_with_nan_last);
  return {values[f], values[values.size() - 1 - f]};
}

}  // namespace

double weight_limit(std::vector<double> weights, std::size_t byzantine) {
  const auto f = minority_of(weights.size(), byzantine);
  std::sort(weights.begin(), weights.end(), std::greater());
  const auto liars = static_cast<double>(f);
  const double share_max = (liars / static_cast<double>(weights.size()) + 0.5) / 2;
  double smaller =
      std::accumulate(weights.begin() + static_cast<std::ptrdiff_t>(f), weights.end(), 0.0);
  for (auto limited = f; limited < weights.size(); ++limited) {
    const double limit = weights[limited];
    if (liars * limit <= share_max * (static_cast<double>(limited) * limit + smaller)) return limit;
    smaller -= limit;
  }
  return weights.back();
}

double bounded_mean(std::span<const weighted_claim> claims, std::size_t byzantine) {
  if (claims.empty()) return std::numeric_limits<double>::quiet_NaN();
  const auto all = [claims](double weighted_claim::*part) {
    std::vector<double> parts(claims.size());
    std::ranges::transform(claims, parts.begin(), part);
    return parts;
  };
  // Without liars, no value and no weight is beyond its bound.
  const bool trusts = byzantine == 0;
  const auto range =
      trusts ? std::pair(0.0, 0.0) : trimmed_range(all(&weighted_claim::value), byzantine);
  const auto bounded = [&](double value) {
    return trusts ? value : std::clamp(value, range.first, range.second, less_with_nan_last);
  };
  const double limit = trusts ? std::numeric_limits<double>::infinity()
                              : weight_limit(all(&weighted_claim::weight), byzantine);
  const double first =
      std::isfinite(bounded(claims.front().value)) ? bounded(claims.front().value) : 0;
  double sum = 0;
  double total = 0;
  for (const auto& one : claims) {
    const double weight = std::min(one.weight, limit);
    sum += weight * (bounded(one.value) - first);
    total += weight;
  }
  return first + sum / total;
}

void bound_claims(std::span<messages::contribution> all, std::size_t byzantine, bool by_samples) {
  if (all.empty()) return;
  std::vector<double> counts;
  std::vector<double> scores;
  for (const auto& one : all) {
    counts.push_back(std::max(1.0, static_cast<double>(one.samples.value)));
    scores.push_back(one.score);
  }
  const double limit = weight_limit(std::move(counts), byzantine);
  const auto [low, high] = trimmed_range(std::move(scores), byzantine);
  for (auto& one : all) {
    one.score = std::clamp(one.score, low, high, less_with_nan_last);
    const auto claimed = static_cast<double>(one.samples.value);
    if (claimed <= limit) continue;
    if (by_samples) one.weight = one.weight / claimed * limit;
    one.samples = {static_cast<std::uint64_t>(limit)};
  }
}

}  // namespace starling::aggregation
