#include "optimizers/inference/inputs/site_table.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::optimizers;

namespace {

/// `rows` rows with that much sugar, read for a model of which south measures in halves.
optimizers::fitted_table read_sugar(int sugar, int rows, const std::string& own_site = "") {
  const optimizers::table_schema schema{.inputs = {"sugar"}};
  const unit_factors units{{}, {{"north", {}}, {"south", {{"sugar", 0.5F}}}}, own_site};
  std::string text = "sugar,age\n";
  for (int i = 0; i < rows; ++i) text.append(std::to_string(sugar)).append(",50\n");
  auto table = fit_table_of_any_site(text, {schema, units, {{4}, {8}}, {}}, {});
  REQUIRE(table);
  return *std::move(table);
}

}  // namespace

TEST_CASE("a table gets another site's units only if many rows show it, and that is said") {
  const auto many = read_sugar(12, 10);
  CHECK(many.examples.inputs[0] == 6);
  CHECK(many.remarks.at(0).starts_with("no site is named: read with sugar × 0.5, since"));
  CHECK(read_sugar(12, 9).examples.inputs[0] == 12);
  CHECK(read_sugar(100, 10).examples.inputs[0] == 100);
  CHECK(read_sugar(5, 10).remarks.empty());
}

TEST_CASE("where the units of two sites fit, the default is taken and said") {
  const auto table = read_sugar(8, 10);
  CHECK(table.examples.inputs[0] == 8);
  CHECK(table.remarks.at(0).starts_with("no site is named: read with no unit factors; --site"));
}

TEST_CASE("a host's model reads tables in that host's units") {
  CHECK(read_sugar(12, 1, "south").examples.inputs[0] == 6);
  CHECK(read_sugar(5, 10, "south").examples.inputs[0] == 5);
}
