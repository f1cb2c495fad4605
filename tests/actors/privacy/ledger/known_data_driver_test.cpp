#include <doctest/doctest.h>

#include <fstream>

#include "actors/privacy/ledger/known_data_driver.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"

using namespace starling;

TEST_CASE("known data: a ledger follows renamed data and a renamed key, and no other host's") {
  const actors::passing_folder scratch;
  const auto& folder = scratch.path();
  const auto earlier_steps = [&](const std::string& host, const std::string& name, int first,
                                 int end) {
    std::ofstream(folder / (host + ".key")) << host;
    for (std::ofstream table(folder / name); first < end; ++first)
      table << "patient " << first << '\n';
    actors::ledger_file ledger(folder / (host + '.' + name + ".ledger"));
    actors::recognise_data_of_host(ledger.path(), folder / name, folder / (host + ".key"));
    return ledger.charge({{10, 1, 1}, {100, 1e-5}}).value().entries[0].steps - 1;
  };
  CHECK(earlier_steps("north", "may.csv", 0, 1000) == 0);
  CHECK(earlier_steps("north", "june.csv", 50, 1400) == 1);
  CHECK(earlier_steps("north", "others.csv", 2000, 3000) == 0);
  CHECK(earlier_steps("south", "copy.csv", 2000, 3000) == 0);
  std::filesystem::remove(folder / "north.key");
  CHECK(earlier_steps("renamed", "june.csv", 50, 1400) == 2);
}

TEST_CASE("known data: rows in memory find their ledger in any order, for each unit") {
  const actors::passing_folder scratch;
  const auto earlier_steps = [&](int first, int step, optimizers::ledger_unit unit = {}) {
    const auto visit_rows = [=](const actors::row_visitor& visit) {
      for (int i = 0; i < 1000; ++i) visit("patient " + std::to_string(first + step * i));
    };
    const auto found =
        actors::find_data_ledger(scratch.path() / "ledgers", {.visit_rows = visit_rows}, unit);
    actors::ledger_file ledger(found.value().path);
    return ledger.charge({{10, 1, 1}, {100, 1e-5}, unit}).value().entries[0].steps - 1;
  };
  CHECK(earlier_steps(0, 1) == 0);
  CHECK(earlier_steps(999, -1) == 1);
  CHECK(earlier_steps(100, 1) == 2);
  CHECK(earlier_steps(5000, 1) == 0);
  CHECK(earlier_steps(0, 1, optimizers::ledger_unit::member) == 0);
}
