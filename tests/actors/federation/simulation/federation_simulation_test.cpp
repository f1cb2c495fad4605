#include <doctest/doctest.h>

#include "actors/federation/simulation/federation_simulation.hpp"

using namespace starling;

using actors::federation::federation_invariant;
using actors::federation::removed_guard;
using actors::federation::simulate_federation;

TEST_CASE("federation simulation: no invariant is violated, and a seed gives one trace") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed)
    CHECK_MESSAGE(simulate_federation(seed).violations.empty(), seed);
  CHECK(simulate_federation(1).trace == simulate_federation(1).trace);
}

TEST_CASE("federation simulation: results and removals outlast a full disk and a restored site") {
  for (const std::uint64_t seed : {477U, 660805U, 700543U, 703367U})
    CHECK_MESSAGE(simulate_federation(seed).violations.empty(), seed);
}

TEST_CASE("federation simulation: a deletion outlasts a hub's full disk and its restore") {
  for (const std::uint64_t seed : {615U, 743U, 942U, 1183U, 1279U, 1298U})
    CHECK_MESSAGE(simulate_federation(seed).violations.empty(), seed);
}

TEST_CASE("federation simulation: each invariant fails without its guard" *
          doctest::test_suite("slow")) {
  using enum federation_invariant;
  for (const auto& [guard, invariant] : {std::pair{removed_guard::approval, approved_start},
                                         {removed_guard::gate, gated_release},
                                         {removed_guard::grants, granted_access},
                                         {removed_guard::record, approved_start},
                                         {removed_guard::spending, budget_kept},
                                         {removed_guard::rosters, decision_kept},
                                         {removed_guard::stops, decision_kept},
                                         {removed_guard::denials, decision_kept},
                                         {removed_guard::record_heads, decision_kept},
                                         {removed_guard::receipts, decision_kept},
                                         {removed_guard::hub_store, nothing_lost},
                                         {removed_guard::finished_runs, nothing_lost},
                                         {removed_guard::reports, model_delivered},
                                         {removed_guard::causes, run_ends},
                                         {removed_guard::retries, run_ends}}) {
    std::uint64_t seed = 1;
    while (seed <= 1000 && !simulate_federation(seed, guard).violations.contains(invariant)) ++seed;
    const auto number = static_cast<int>(guard);
    CHECK_MESSAGE(seed <= 1000, "guard ", number);
  }
}
