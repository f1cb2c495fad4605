#include "actors/jobs/scheduler/interface/shares.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace starling::actors {

/// Rounds the running total instead of each share, so that the shares add up exactly.
std::vector<std::uint64_t> divide_by_weight(std::uint64_t items, std::span<const double> weights) {
  std::vector<std::uint64_t> shares(std::min<std::uint64_t>(items, weights.size()), 1);
  const double weight_sum = std::accumulate(weights.begin(), weights.end(), 0.0);
  const bool equal = weight_sum <= 0;
  const double total = equal ? static_cast<double>(weights.size()) : weight_sum;
  const auto rest = static_cast<double>(items - shares.size());
  double running = 0;
  std::uint64_t given = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    running += equal ? 1 : weights[i];
    const auto due = static_cast<std::uint64_t>(std::llround(rest * (running / total)));
    shares[i] += due - given;
    given = due;
  }
  return shares;
}

}  // namespace starling::actors
