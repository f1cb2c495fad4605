#include "optimizers/privacy/accounting/accountant.hpp"

#include <algorithm>
#include <limits>

#include "optimizers/privacy/accounting/analytic_gaussian.hpp"
#include "optimizers/privacy/accounting/pld.hpp"
#include "optimizers/privacy/accounting/renyi.hpp"

namespace starling::optimizers {
namespace {

// What the discrete sampler and floating-point rounding cost; docs/reference/privacy-accounting.md
// derives the sampler's part.
constexpr double delta_reserved_share = 1e-9;
constexpr double epsilon_margin_share = 1e-9;
constexpr double epsilon_margin = 1e-10;

}  // namespace

double epsilon_spent(std::span<const gaussian_steps> history, double delta) {
  const auto is_invalid = [](const gaussian_steps& entry) { return !steps_problem(entry).empty(); };
  if (!delta_problem(delta).empty() || std::any_of(history.begin(), history.end(), is_invalid)) {
    return std::numeric_limits<double>::infinity();
  }
  const auto merged = merge_steps(history);
  if (merged.empty()) return 0;
  const double left = delta * (1 - delta_reserved_share);
  double epsilon = unsampled_epsilon(merged, left);
  const auto samples = [](const gaussian_steps& entry) { return entry.sample_rate < 1; };
  if (epsilon > 0 && std::any_of(merged.begin(), merged.end(), samples)) {
    const auto pld = pld_epsilon(merged, left);
    epsilon = std::min(epsilon, pld.epsilon);
    if (!pld.is_tight) epsilon = std::min(epsilon, renyi_epsilon(merged, left));
  }
  return epsilon * (1 + epsilon_margin_share) + epsilon_margin;
}

double epsilon_spent(const gaussian_steps& entry, double delta) {
  return epsilon_spent(std::span(&entry, 1), delta);
}

}  // namespace starling::optimizers
