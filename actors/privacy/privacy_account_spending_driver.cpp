// The account's part in signed spending: what it reserves, and what it takes back from its peers.

#include <algorithm>

#include "actors/privacy/privacy_account_driver.hpp"
#include "optimizers/privacy/accounting/calibration.hpp"

namespace starling::actors {

namespace {

/// A host reserves this share of the run's rounds, and at least so many.
constexpr std::uint64_t reserves_in_run = 20;
constexpr std::uint64_t reserved_rounds_min = 4;

}  // namespace

void privacy_account::renew_spending() {
  if (!signs_spending_) return;
  const auto window =
      steps_of_rounds(std::max(reserved_rounds_min, planned_.rounds / reserves_in_run)).steps;
  const auto needed = std::max(charged_, std::min(charged_ + window / 2, steps_covered_));
  if (needed <= reserved_) return;
  reserved_ = std::max(charged_, std::min(charged_ + window, steps_covered_));
  spending_ = std::make_shared<const signed_spending>(record_.claim(
      held_before_, history_text(held_, 0), history_text(held_, reserved_ - charged_)));
}

std::uint64_t privacy_account::recover(const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  const auto found = record_.recover(claim, held_before_, budget_);
  if (found.error) refusal_ = found.error;
  std::uint64_t count = 0;
  for (const auto& steps : found.lost) count += steps.steps;
  if (count > 0) count_recovered(found.lost);
  return count;
}

/// What a checkpoint has shown of these steps is no longer due.
void privacy_account::count_recovered(const std::vector<optimizers::gaussian_steps>& steps) {
  using optimizers::composed_steps;
  using optimizers::steps_beyond;
  const auto resumed = steps_beyond(due_, {planned_.row_count});
  const auto settled = steps_beyond(resumed, steps_beyond(resumed, steps));
  due_ = steps_beyond(due_, settled);
  spent_before_ = composed_steps(steps_beyond(spent_before_, settled), steps);
  held_before_ = composed_steps(held_before_, steps);
  const optimizers::gaussian_steps planned{planned_.round.noise, planned_.round.sample_rate,
                                           steps_covered_};
  curve_.emplace(planned, budget_.delta, composed_steps(spent_before_, inherited_));
  steps_covered_ =
      std::max(charged_, optimizers::steps_within_budget(budget_, planned, spent_before_));
  reserved_ = 0;
  ++recoveries_;
}

void privacy_account::keep_spending_of(const std::string& host, const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  keep_spending_in(*ledger_, host, claim);
}

std::vector<signed_spending> privacy_account::kept_spending_of(const std::string& host) const {
  const std::scoped_lock lock(mutex_);
  return spending_kept_in(*ledger_, host);
}

}  // namespace starling::actors
