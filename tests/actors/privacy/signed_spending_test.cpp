#include "actors/privacy/signed_spending.hpp"

#include <doctest/doctest.h>

#include "actors/privacy/privacy_account_driver.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "tests/support/places.hpp"

using namespace starling;

namespace {

constexpr std::uint64_t steps_in_round = 10;

/// An account for 40 rounds, which its budget just covers.
std::unique_ptr<actors::privacy_account> signing_account(
    const std::shared_ptr<actors::memory_ledger>& ledger) {
  swarm_options options;
  options.rounds.max = 40;
  options.privacy.epsilon = 8;
  options.privacy.rows = 200;
  auto account = std::make_unique<actors::privacy_account>(options, ledger, 0);
  REQUIRE(account->planned().round.steps == steps_in_round);
  account->follow_swarm();
  account->sign_spending();
  return account;
}

std::uint64_t train_rounds(actors::privacy_account& account, std::uint64_t wanted) {
  std::uint64_t done = 0;
  while (done < wanted && account.charge({0}, steps_in_round)) ++done;
  return done;
}

actors::signed_spending spending_after(std::uint64_t rounds,
                                       const std::shared_ptr<actors::memory_ledger>& ledger) {
  const auto account = signing_account(ledger);
  train_rounds(*account, rounds);
  return actors::sign_spending(*account->spending(),
                               messages::signing_pair(messages::signing_seed()));
}

std::uint64_t steps_held(const actors::memory_ledger& ledger) {
  const auto entries = ledger.read().value().entries;
  return entries.empty() ? 0 : entries.front().steps;
}

}  // namespace

TEST_CASE("signed spending covers every charge, and never more than the budget") {
  const auto account = signing_account(std::make_shared<actors::memory_ledger>());
  CHECK(account->spending() == nullptr);
  for (std::uint64_t round = 1; round <= 40; ++round) {
    REQUIRE(train_rounds(*account, 1) == 1);
    const auto reserved = actors::lost_steps(*account->spending(), {}).at(0).steps;
    CHECK(reserved >= std::min<std::uint64_t>(round + 2, 40) * steps_in_round);
    CHECK(reserved <= std::min<std::uint64_t>(round + 4, 40) * steps_in_round);
  }
}

TEST_CASE("a host that has lost its ledger is charged once, and keeps within the budget") {
  const auto claim = spending_after(30, std::make_shared<actors::memory_ledger>());
  const auto fresh = std::make_shared<actors::memory_ledger>();
  const auto account = signing_account(fresh);
  const auto recovered = account->recover(claim);
  CHECK(recovered >= 300);
  CHECK(account->recover(claim) == 0);
  CHECK(signing_account(fresh)->recover(claim) == 0);
  CHECK(train_rounds(*account, 40) == 40 - recovered / steps_in_round);
  CHECK(account->epsilon() == doctest::Approx(8).epsilon(0.01));
}

TEST_CASE("steps on a new ledger add to those that a peer shows only after a restart") {
  const auto claim = spending_after(10, std::make_shared<actors::memory_ledger>());
  const auto fresh = std::make_shared<actors::memory_ledger>();
  spending_after(20, fresh);
  CHECK(signing_account(fresh)->recover(claim) >= 100);
  CHECK(steps_held(*fresh) >= 300);
}

TEST_CASE("an intact or copied ledger is charged nothing, and a backup what it lacks") {
  const auto ledger = std::make_shared<actors::memory_ledger>();
  spending_after(5, ledger);
  const auto backup = std::make_shared<actors::memory_ledger>(*ledger);
  const auto claim = spending_after(20, ledger);
  CHECK(signing_account(ledger)->recover(claim) == 0);
  const auto without_notes = std::make_shared<actors::memory_ledger>(ledger->read().value());
  CHECK(signing_account(without_notes)->recover(claim) == 0);
  signing_account(backup)->recover(claim);
  CHECK(steps_held(*backup) >= 250);
  CHECK(steps_held(*backup) <= 290);
}

TEST_CASE("a peer keeps the largest spending of each ledger, and cannot change it") {
  const auto ledger = std::make_shared<actors::memory_ledger>();
  const auto earlier = spending_after(5, ledger);
  auto later = spending_after(10, ledger);
  std::vector<actors::signed_spending> kept;
  CHECK(actors::keep_spending(kept, later));
  CHECK_FALSE(actors::keep_spending(kept, earlier));
  const actors::spending_notice notice{{}, {later}};
  CHECK(actors::decode_spending(actors::encode_spending({{}, kept})) == notice);
  CHECK_FALSE(actors::signer_of_spending(later).empty());
  later.reserved = earlier.reserved;
  CHECK(actors::signer_of_spending(later).empty());
  for (int i = 0; i < 20; ++i)
    actors::keep_spending(kept, spending_after(1, std::make_shared<actors::memory_ledger>()));
  CHECK(kept.size() == actors::kept_spending_max);
}

TEST_CASE("spending that release 0.6.0 has kept is read, and its signature holds") {
  const auto bytes = optimizers::read_part(
      support::source_folder() / "tests/fuzz/seeds/spending/kept_of_a_peer", 0, 1 << 16);
  const auto kept =
      actors::decode_spending(bytes.value()).value_or(actors::spending_notice()).yours;
  REQUIRE(kept.size() == 2);
  CHECK(actors::signer_of_spending(kept[0]).size() == 64);
  CHECK(actors::lost_steps(kept[0], {}).at(0).steps == 320);
}
