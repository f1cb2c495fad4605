#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "messages/types/result.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

// The inverses of `epsilon_spent`. `earlier` is what was spent before; the budget covers it too.

namespace starling::optimizers {

struct planned_steps {
  double sample_rate = 1;
  std::uint64_t steps = 0;
};

/// Returns the smallest noise multiplier of five significant digits, from 0.01 to 1,000,000, with
/// which the plan stays within the budget.
///
/// Errors: a sentence, for an invalid value, no steps, or a budget that no such noise meets.
/// Cost:   about 20 calls of `epsilon_spent`.
messages::result<double, std::string> noise_for_budget(
    const privacy_budget& budget, const planned_steps& plan,
    std::span<const gaussian_steps> earlier = {});

/// Returns how many of the steps in `wanted` stay within the budget; 0 for an invalid value.
///
/// Cost: one call of `epsilon_spent` if all do, else about log2(steps) calls.
[[nodiscard]] std::uint64_t steps_within_budget(const privacy_budget& budget,
                                                const gaussian_steps& wanted,
                                                std::span<const gaussian_steps> earlier = {});

}  // namespace starling::optimizers
