#include "actors/privacy/release_account_driver.hpp"

#include <doctest/doctest.h>

using namespace starling;

namespace {

/// One has epsilon 0.93, two have 1.36, and three 1.70.
constexpr optimizers::ledger_charge one_release{{4, 1, 1}, {1.5, 1e-5}};

std::unique_ptr<actors::release_account> releasing_host(
    const std::shared_ptr<actors::ledger_store>& ledger) {
  auto account = std::make_unique<actors::release_account>(
      ledger, [ledger]() -> actors::release_account::outcome { return ledger; });
  account->sign_spending();
  return account;
}

}  // namespace

TEST_CASE("a program's host that has lost its ledger is charged once for each signed release") {
  const auto first = releasing_host(std::make_shared<actors::memory_ledger>());
  CHECK(first->spending() == nullptr);
  REQUIRE(first->charge(one_release));
  const auto claim = *first->spending();

  const auto disk = std::make_shared<actors::memory_ledger>();
  const auto second = releasing_host(disk);
  CHECK(second->recover(claim) == 1);
  CHECK(second->recover(claim) == 0);
  REQUIRE(second->charge(one_release));
  const auto later = *second->spending();
  CHECK(releasing_host(disk)->recover(claim) + releasing_host(disk)->recover(later) == 0);

  const auto third = releasing_host(std::make_shared<actors::memory_ledger>());
  CHECK(third->recover(claim) + third->recover(later) == 2);
  CHECK_FALSE(third->charge(one_release));
}
