#include "aggregation/robust/trust/sign_guard.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "aggregation/robust/drawn_coordinates.hpp"
#include "aggregation/robust/trust/mean_shift.hpp"

namespace starling::aggregation {

namespace {

constexpr double shortest = 0.1;  // L and R of the paper, in units of the median length
constexpr double longest = 3.0;
constexpr std::size_t one_in = 10;  // coordinates whose signs are looked at

double median_value(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  const std::size_t n = values.size();
  return n % 2 == 1 ? values[n / 2] : (values[n / 2 - 1] + values[n / 2]) / 2;
}

std::vector<sign_shares> sign_shares_of(gathering& heard) {
  messages::random_source random(messages::substream(heard.seed(), "sign_guard"));
  const std::size_t d = heard.dimension();
  const auto chosen = drawn_coordinates(random, d, (d + one_in - 1) / one_in);
  constexpr std::size_t parts = 16;  // the shares' last bits depend on it
  const auto found = heard.matrix().signs(chosen, heard.origin(), parts);
  std::vector<sign_shares> shares(heard.size());
  const double each = 1 / static_cast<double>(std::max<std::size_t>(chosen.size(), 1));
  for (const sign_counts& part : found) {
    for (std::size_t i = 0; i < shares.size(); ++i) {
      for (std::size_t s = 0; s < 3; ++s) shares[i][s] += each * static_cast<double>(part[i][s]);
    }
  }
  return shares;
}

}  // namespace

messages::result<messages::combination, rule_error> sign_guard::decide(gathering& heard) {
  const std::size_t n = heard.size();
  std::vector<double> lengths;
  for (const double square : heard.squared_norms()) lengths.push_back(std::sqrt(square));
  const double median = median_value(lengths);
  const auto nearest_fit = [&](std::size_t i) {
    return std::clamp(lengths[i], shortest * median, longest * median);
  };
  const auto fits = [&](std::size_t i) { return nearest_fit(i) == lengths[i]; };

  std::vector<double> weights(n);
  for (const std::size_t i : largest_cluster(sign_shares_of(heard))) weights[i] = fits(i) ? 1 : 0;
  if (std::count(weights.begin(), weights.end(), 1.0) == 0) {
    for (std::size_t i = 0; i < n; ++i) weights[i] = fits(i) ? 1 : 0;
  }
  std::vector<double> factors(n, 1.0);
  for (std::size_t i = 0; i < n; ++i) {
    if (!(weights[i] > 0)) {
      heard.judge(i, messages::refusal::outvoted, lengths[i], nearest_fit(i));
    } else if (lengths[i] > median) {
      heard.judge(i, messages::refusal::clipped, lengths[i], median);
      factors[i] = median / lengths[i];
    }
  }
  heard.shrink(factors);
  return heard.averaged(weights);
}

}  // namespace starling::aggregation
