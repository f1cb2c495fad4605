#include "actors/privacy/release_account_driver.hpp"

#include "optimizers/privacy/ledger/ledger_text.hpp"

namespace starling::actors {

bool release_account::open_ledger() {
  if (ledger_ || !problem_.empty()) return problem_.empty();
  const auto opened = open_();
  if (!opened) {
    problem_ = opened.error();
    return false;
  }
  const auto before = (*opened)->read();
  if (!before) {
    problem_ = before.error().message;
    return false;
  }
  ledger_ = *opened;
  record_ = std::make_unique<spending_record>(ledger_, optimizers::ledger_unit::example);
  held_before_ = before->entries;
  return true;
}

release_account::outcome release_account::charge(const optimizers::ledger_charge& release) {
  const std::scoped_lock lock(mutex_);
  if (!open_ledger()) return messages::failure{problem_};
  const auto charged = ledger_->charge(release);
  if (!charged) return messages::failure{charged.error().message};
  if (signs_spending_) {
    // Nothing follows the release, so there is no reserve.
    const auto spent = optimizers::ledger_to_text({charged->unit, {}, charged->entries});
    spending_ = std::make_shared<const signed_spending>(record_->claim(held_before_, spent, spent));
  }
  return ledger_;
}

std::uint64_t release_account::recover(const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  if (!open_ledger()) return 0;
  // The budget of past steps only has to be valid.
  const auto found = record_->recover(claim, held_before_, {1e6, 1e-5});
  if (found.error) problem_ = found.error->message;
  held_before_ = optimizers::composed_steps(held_before_, found.lost);
  std::uint64_t count = 0;
  for (const auto& steps : found.lost) count += steps.steps;
  return count;
}

void release_account::keep_spending_of(const std::string& host, const signed_spending& claim) {
  const std::scoped_lock lock(mutex_);
  keep_spending_in(*notes_, host, claim);
}

std::vector<signed_spending> release_account::kept_spending_of(const std::string& host) const {
  const std::scoped_lock lock(mutex_);
  return spending_kept_in(*notes_, host);
}

}  // namespace starling::actors
