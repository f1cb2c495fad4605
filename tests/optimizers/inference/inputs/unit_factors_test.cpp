#include "optimizers/inference/inputs/unit_factors.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "deploy/config/swarm_file.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace starling::deploy;

TEST_CASE("each site has the common unit factors and its own, under the model's column names") {
  const support::scratch_folder folder;
  const auto table = folder.write("b.csv", "id,sugar,weight,heart\n1,90,70,ill\n2,80,60,well\n");
  const auto file = read_swarm_text(R"(
swarm: {nodes: 3}
data: {kind: csv, path: "{host}.csv", columns: [WEIGHT: 2, id: 5]}
hosts:
  list:
    - {name: a, nodes: 1}
    - {name: b, nodes: 1, columns: [2: 0.5]}
    - {name: c, nodes: 1, columns: [weight: 1]}
)",
                                    "swarm.yaml", table.parent_path());
  REQUIRE_MESSAGE(file, to_string(file.error()));
  optimizers::dataset train;
  train.feature_names = {"sugar", "weight"};
  const auto units = unit_factors_of(file->options, train, "b");
  CHECK(units.common == column_factors{{"weight", 2}});
  CHECK(units.by_default() == column_factors{{"sugar", 0.5F}, {"weight", 2}});
  CHECK(describe_sites(units) == "c: no unit factors; b: sugar × 0.5, weight × 2; a: weight × 2");
}

TEST_CASE("a site or a factor can be named, if the model has it") {
  using use = dataset::column::use;
  const optimizers::table_schema schema{.inputs = {"age", "sugar"}};
  const unit_factors units{.sites = {{"north", {}}, {"south", {{"sugar", 0.5F}}}}};
  CHECK(choose_factors(units, schema, "")->empty());
  CHECK(*factors_by_input(*choose_factors(units, schema, "south"), schema) ==
        std::vector{1.0F, 0.5F});
  CHECK(choose_factors(units, schema, "south", {{"Sugar", use::number, 1}})->empty());
  CHECK(choose_factors(units, schema, "east").error().starts_with("the model has no site 'east'"));
  CHECK_FALSE(choose_factors(units, schema, "", {{"suger", use::number, 2}}));
  CHECK_FALSE(choose_factors(units, schema, "", {{"age", use::drop}}));
  CHECK_FALSE(factors_by_input({{"5", 2}}, schema));
}

TEST_CASE("raw inputs are converted, filled in and scaled, in that order") {
  const optimizers::table_schema schema{
      .inputs = {"sugar", "sugar missing"},
      .scaling = {.offset = {4, 0}, .factor = {2, 1}, .missing = {5, NAN}}};
  optimizers::dataset examples;
  examples.features = 2;
  examples.inputs = {12, 0, NAN, 0};
  preprocess_inputs(schema, {0.5F, 1}, examples);
  CHECK(examples.inputs == std::vector<float>{4, 0, 2, 1});
}
