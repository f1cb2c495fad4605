#include "optimizers/privacy/accounting/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "messages/text/number_format.hpp"
#include "optimizers/privacy/accounting/accountant.hpp"

namespace starling::optimizers {
namespace {

// The candidates are the numbers of five significant digits, numbered from 0.01 up.
constexpr std::int64_t candidates_per_decade = 90'000;
constexpr std::int64_t candidate_of_one = 2 * candidates_per_decade;
constexpr std::int64_t candidate_last = 8 * candidates_per_decade;

double candidate_noise(std::int64_t index) {
  std::int64_t millionths = 10'000 + index % candidates_per_decade;
  for (std::int64_t i = 0; i < index / candidates_per_decade; ++i) millionths *= 10;
  return static_cast<double>(millionths) / 1e6;
}

double epsilon_with(std::span<const gaussian_steps> earlier, const gaussian_steps& more,
                    double delta) {
  std::vector<gaussian_steps> history(earlier.begin(), earlier.end());
  history.push_back(more);
  return epsilon_spent(history, delta);
}

std::string no_noise_suffices(const privacy_budget& budget,
                              std::span<const gaussian_steps> earlier) {
  const double spent = epsilon_spent(earlier, budget.delta);
  return "no noise multiplier up to 1,000,000 keeps epsilon within " + exact_text(budget.epsilon) +
         " at delta " + exact_text(budget.delta) +
         (spent > 0 ? ": earlier steps have spent " + messages::fixed(spent, 4) : "");
}

}  // namespace

messages::result<double, std::string> noise_for_budget(const privacy_budget& budget,
                                                       const planned_steps& plan,
                                                       std::span<const gaussian_steps> earlier) {
  auto problem = budget_problem(budget);
  if (problem.empty()) problem = steps_problem({1, plan.sample_rate, plan.steps});
  if (problem.empty() && plan.steps == 0) problem = "steps: expected at least 1, found 0";
  if (!problem.empty()) return messages::failure{std::move(problem)};
  const auto suffices = [&](std::int64_t index) {
    const gaussian_steps planned{candidate_noise(index), plan.sample_rate, plan.steps};
    return epsilon_with(earlier, planned, budget.delta) <= budget.epsilon;
  };
  // `high` suffices and `low` does not. The search starts at 1 because small noise is slow.
  std::int64_t low = -1;
  std::int64_t high = candidate_of_one;
  while (!suffices(high)) {
    if (high == candidate_last) return messages::failure{no_noise_suffices(budget, earlier)};
    low = high;
    high += candidates_per_decade;
  }
  while (high - low > 1) {
    const std::int64_t middle = std::max((low + high) / 2, high - candidates_per_decade / 2);
    (suffices(middle) ? high : low) = middle;
  }
  return candidate_noise(high);
}

std::uint64_t steps_within_budget(const privacy_budget& budget, const gaussian_steps& wanted,
                                  std::span<const gaussian_steps> earlier) {
  if (!budget_problem(budget).empty() || !steps_problem(wanted).empty()) return 0;
  const auto fits = [&](std::uint64_t steps) {
    return epsilon_with(earlier, {wanted.noise, wanted.sample_rate, steps}, budget.delta) <=
           budget.epsilon;
  };
  if (fits(wanted.steps)) return wanted.steps;
  // `low` fits, or is 0, and `high` does not. Doubling avoids long histories, which are slow.
  std::uint64_t low = 0;
  std::uint64_t high = wanted.steps;
  while (high - low > 1) {
    const std::uint64_t middle = std::min(low + (high - low) / 2, 2 * low + 1);
    (fits(middle) ? low : high) = middle;
  }
  return low;
}

}  // namespace starling::optimizers
