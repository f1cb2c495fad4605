#include "actors/privacy/default_ledger_driver.hpp"

#include <doctest/doctest.h>

#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/privacy/run_series_driver.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

optimizers::ledger_charge charge_of_steps(std::uint64_t steps, double epsilon = 100) {
  return {{10, 1, steps}, {epsilon, 1e-5}};
}

std::uint64_t steps_in_file(const std::filesystem::path& ledger) {
  return actors::ledger_file(ledger).read().value().entries.at(0).steps;
}

}  // namespace

TEST_CASE("default ledger: two mirrored ledgers are one budget, under the lower limit") {
  const support::scratch_folder folder;
  const auto own = folder.path() / "own.ledger";
  const auto of_data = folder.path() / "data.ledger";
  REQUIRE(actors::ledger_file(own).charge(charge_of_steps(5)));
  const auto both = actors::open_mirrored_store(own, of_data);
  REQUIRE(both->charge(charge_of_steps(1)));
  CHECK(steps_in_file(of_data) == 6);
  REQUIRE(actors::ledger_file(of_data).charge(charge_of_steps(3)));
  CHECK(both->read().value().entries.at(0).steps == 9);
  CHECK(steps_in_file(own) == 6);
  REQUIRE(both->charge(charge_of_steps(1)));
  CHECK(steps_in_file(own) == 10);
  REQUIRE(actors::ledger_file(of_data).set_limit(optimizers::privacy_budget{50, 1e-5}));
  REQUIRE(actors::ledger_file(own).set_limit(optimizers::privacy_budget{0.1, 1e-5}));
  CHECK_FALSE(both->charge(charge_of_steps(1)));
  CHECK(steps_in_file(of_data) == 10);
}

TEST_CASE("default ledger: the one beside a checkpoint is continued only if it exists") {
  const support::scratch_folder folder;
  swarm_options options;
  options.data = dataset::csv{.path = folder.write("t.csv", "x,y\n1,a\n")};
  const actors::plug_ins none;
  const actors::default_ledger_request request{.data = actors::identity_of_data(options, none),
                                               .own = folder.path() / "saved.ledger"};
  const auto first = actors::open_default_ledger(options, request).value().store;
  REQUIRE(first->charge(charge_of_steps(2)));
  CHECK_FALSE(exists(request.own));
  REQUIRE(actors::ledger_file(request.own).charge(charge_of_steps(7)));
  REQUIRE(actors::open_default_ledger(options, request).value().store->charge(charge_of_steps(1)));
  CHECK(steps_in_file(first->location()) == 8);
  CHECK_FALSE(actors::identity_of_data({}, none));
}

TEST_CASE("default ledger: each run of a series has the whole budget, until there is a limit") {
  const support::scratch_folder folder;
  swarm_options options;
  options.data = dataset::csv{.path = folder.write("t.csv", "x,y\n1,a\n")};
  options.privacy.epsilon = 3;
  actors::run_series series(folder.path() / "before");
  const auto ledger = series.add(options);
  const auto run = [&] { return actors::open_series_store(ledger, folder.path() / "before"); };
  const auto most = charge_of_steps(40, 3);  // epsilon 2.6; twice as many are 3.8
  const auto first = run();
  CHECK(first->charge(most));
  CHECK_FALSE(first->charge(most));
  CHECK(run()->charge(most));
  CHECK(steps_in_file(ledger) == 80);
  REQUIRE(actors::ledger_file(ledger).set_limit(optimizers::privacy_budget{4, 1e-5}));
  CHECK_FALSE(run()->charge(most));
}
