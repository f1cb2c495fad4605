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

std::string rows_from(int first) {
  std::string text = "x,y\n";
  for (int i = first; i < first + 200; ++i) text += std::to_string(i) + ",a\n";
  return text;
}

swarm_options swarm_on(const std::filesystem::path& table,
                       const std::vector<std::string>& hosts = {}) {
  swarm_options options;
  options.data = dataset::csv{.path = table};
  for (const auto& name : hosts) options.hosts.list.push_back({.name = name, .address = {}});
  return options;
}

std::shared_ptr<actors::ledger_store> default_store(const swarm_options& options,
                                                    const actors::ledger_host& host = {}) {
  const actors::plug_ins none;
  return actors::open_default_ledger(
             options, {.data = actors::identity_of_data(options, none, host), .host = host})
      .value()
      .store;
}

/// Charges as a new process would, and returns the total that it then sees.
std::uint64_t total_after(std::uint64_t steps, const swarm_options& options,
                          const actors::ledger_host& host = {}) {
  const auto store = default_store(options, host);
  REQUIRE(store->charge(charge_of_steps(steps)));
  return store->read().value().entries.at(0).steps;
}

}  // namespace

TEST_CASE("default ledger: two mirrored ledgers are one budget, under the lower limit") {
  const support::scratch_folder folder;
  const auto own = folder.path() / "own.ledger";
  const auto of_data = folder.path() / "data.ledger";
  REQUIRE(actors::ledger_file(own).charge(charge_of_steps(5)));
  const auto both = actors::open_mirrored_store(own, actors::shared_ledger(of_data));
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

TEST_CASE("default ledger: hosts that divide a file add the steps of the one that took most") {
  const support::scratch_folder folder;
  const auto table = folder.write("t.csv", rows_from(0));
  auto pair = swarm_on(table, {"a", "b"});
  CHECK(total_after(10, swarm_on(table)) == 10);
  CHECK(total_after(5, pair, {"a"}) == 15);
  CHECK(total_after(3, pair, {"b"}) == 13);
  CHECK(total_after(1, swarm_on(table)) == 16);
  CHECK(total_after(4, pair, {"b"}) == 18);
  const auto own = default_store(pair, {"a"})->location();
  REQUIRE(std::filesystem::remove(own));
  CHECK(total_after(1, pair, {"a"}) == 17);
  SUBCASE("hosts of other names") {
    CHECK(total_after(1, swarm_on(table, {"c", "b"}), {"c"}) == 19);
  }
  SUBCASE("another seed gives a host other rows") {
    ++pair.seed;
    CHECK(total_after(1, pair, {"a"}) == 19);
  }
  SUBCASE("a damaged record of the hosts gives nothing back") {
    const auto hosts = default_store(swarm_on(table))->location() + ".hosts";
    for (const auto& file : std::filesystem::directory_iterator(hosts))
      std::filesystem::resize_file(file.path(), 3);
    CHECK(total_after(1, pair, {"a"}) == 19);
  }
}

TEST_CASE("default ledger: a host and a run at the same time have one budget") {
  const support::scratch_folder folder;
  const auto table = folder.write("t.csv", rows_from(0));
  const auto alone = default_store(swarm_on(table));
  const auto a = default_store(swarm_on(table, {"a", "b"}), {"a"});
  const auto b = default_store(swarm_on(table, {"a", "b"}), {"b"});
  const auto half = charge_of_steps(20, 3);  // 40 steps have epsilon 2.6, and 60 have 3.3
  CHECK(a->charge(half));
  CHECK(alone->charge(half));
  CHECK(b->charge(half));
  for (const auto& store : {alone, a, b}) CHECK_FALSE(store->charge(half));
}

TEST_CASE("default ledger: a table keeps its steps with another host, and among other tables") {
  const support::scratch_folder folder;
  const std::vector<std::string> names{"a", "b", "c", "d", "e"};
  int first = 0;
  for (const auto& name : names) {
    std::ignore = folder.write(name + ".csv", rows_from(first));
    first += 200;
  }
  const auto all = swarm_on(folder.path() / "{host}.csv", names);
  CHECK(total_after(2, all, {"a"}) == 2);
  CHECK(total_after(5, all, {"b"}) == 5);
  CHECK(total_after(10, all) == 15);
  CHECK(total_after(1, all, {"a"}) == 13);
  CHECK(total_after(1, all, {"b"}) == 16);
  CHECK(total_after(1, all, {"c"}) == 16);  // it had no ledger, so it continues that of all
  CHECK(total_after(1, all, {"d"}) == 16);
  CHECK(total_after(1, all, {"e", folder.path() / "b.csv"}) == 17);
  CHECK(total_after(1, swarm_on(folder.path() / "a.csv")) == 14);
}
