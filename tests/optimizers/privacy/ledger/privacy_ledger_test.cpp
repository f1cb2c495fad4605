#include "optimizers/privacy/ledger/privacy_ledger.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "optimizers/privacy/accounting/accountant.hpp"

using namespace starling::optimizers;

namespace {

/// Returns the budget that is enough for exactly this many steps with noise 10 and no sampling.
privacy_budget budget_for(std::uint64_t steps) {
  return {epsilon_spent({10, 1, steps}, 1e-5), 1e-5};
}

/// Charges one step at a time until the guard rejects one, and returns how many it took.
int charge_all(ledger_guard& guard, privacy_ledger& ledger, const privacy_budget& budget) {
  for (int steps = 0; steps < 1000; ++steps) {
    const auto next = guard.charge(ledger, {{10, 1, 1}, budget});
    if (!next) {
      CHECK(next.error().cause == ledger_error::kind::over_budget);
      return steps;
    }
    ledger = *next;
  }
  return -1;
}

}  // namespace

TEST_CASE("a ledger takes steps up to the budget, and a second run finds it spent") {
  privacy_ledger ledger;
  ledger_guard guard;
  CHECK(charge_all(guard, ledger, budget_for(100)) == 100);
  CHECK(ledger.entries == std::vector<gaussian_steps>{{10, 1, 100}});
  ledger_guard second_run;
  CHECK(charge_all(second_run, ledger, budget_for(100)) == 0);
  CHECK(charge_all(second_run, ledger, budget_for(130)) == 30);
}

TEST_CASE("a ledger's own limit overrides a larger and a smaller budget") {
  for (const std::uint64_t budget : {5U, 500U}) {
    privacy_ledger ledger;
    ledger.limit = budget_for(40);
    ledger_guard guard;
    CHECK(charge_all(guard, ledger, budget_for(budget)) == 40);
    const auto rejected = guard.charge(ledger, {{10, 1, 1}, budget_for(budget)});
    CHECK(rejected.error().message.find("1 more step would exceed the ledger's limit") !=
          std::string::npos);
  }
}

TEST_CASE("what a ledger guard remembers does not outlive a new limit or another run's charge") {
  ledger_guard guard;
  const auto started = guard.charge({}, {{10, 1, 40}, budget_for(100)});
  REQUIRE(started);
  auto lowered = *started;
  lowered.limit = budget_for(41);
  ledger_guard same = guard;
  CHECK(charge_all(same, lowered, budget_for(100)) == 1);
  auto shared = *started;
  shared.entries.push_back({1.33, 1, 1});  // As much as 56.5 steps.
  CHECK(charge_all(guard, shared, budget_for(100)) == 3);
}

TEST_CASE("a ledger rejects another unit, invalid values and too many settings") {
  const auto cause = [](const privacy_ledger& ledger, const ledger_charge& charge) {
    return ledger_guard().charge(ledger, charge).error().cause;
  };
  const auto members = ledger_guard().charge({}, {{10, 1, 1}, {9, 1e-5}, ledger_unit::member});
  REQUIRE(members);
  CHECK(members->unit == ledger_unit::member);
  CHECK(cause(*members, {{10, 1, 1}, {9, 1e-5}}) == ledger_error::kind::invalid);
  CHECK(cause({}, {{0, 1, 1}, {9, 1e-5}}) == ledger_error::kind::invalid);
  CHECK(cause({}, {{10, 1, 1}, {9, 0}}) == ledger_error::kind::invalid);
  privacy_ledger full;
  for (std::size_t i = 0; i < ledger_entries_max; ++i) {
    full.entries.push_back({1000 + static_cast<double>(i), 1, 1});
  }
  CHECK(cause(full, {{10, 1, 1}, {9, 1e-5}}) == ledger_error::kind::invalid);
  CHECK(ledger_guard().charge(full, {{1000, 1, 1}, {9, 1e-5}}));
}
