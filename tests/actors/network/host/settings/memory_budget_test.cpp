#include "actors/network/host/settings/memory_budget.hpp"

#include <doctest/doctest.h>

namespace {

using starling::actors::budget_for;
using starling::actors::memory_budget;

constexpr std::size_t mib = std::size_t{1} << 20U;

TEST_CASE("the shares of all peers fit the budget, unless a window would be too small") {
  for (const std::size_t total : {mib, 64 * mib, 4096 * mib}) {
    for (const std::size_t peers : {1U, 5U, 16U, 1000U}) {
      const auto budget = budget_for({total, 35 * mib, peers});
      CHECK(budget.total == total);
      CHECK(budget.window >= memory_budget::window_min);
      const auto windows = budget.window == memory_budget::window_min ? 0 : peers * budget.window;
      CHECK(budget.pool + 2 * windows + 2 * peers * budget.cache <= total);
    }
  }
}

TEST_CASE("the automatic budget follows the model, within bounds") {
  CHECK(budget_for({0, 0, 5}).total == 64 * mib);
  CHECK(budget_for({0, 35 * mib, 5}).total == 140 * mib);
  CHECK(budget_for({0, 4000 * mib, 5}).total == 512 * mib);
}

}  // namespace
