#include "optimizers/inference/inputs/unit_factors.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling;
using namespace starling::optimizers;

TEST_CASE("a site or a factor can be named, if the model has it") {
  using use = starling::dataset::column::use;
  const optimizers::table_schema schema{.inputs = {"age", "sugar"}};
  const unit_factors units{.sites = {{"north", {}}, {"south", {{"sugar", 0.5F}}}}};
  CHECK(choose_factors(units, schema, "")->empty());
  CHECK(*factors_by_input(*choose_factors(units, schema, "south"), schema) ==
        std::vector{1.0F, 0.5F});
  CHECK(choose_factors(units, schema, "south", {{"Sugar", use::number, 1}})->empty());
  CHECK(choose_factors(units, schema, "east").error().starts_with("the model has no site 'east'"));
  CHECK_FALSE(choose_factors(units, schema, "", {{"suger", use::number, 2}}));
  CHECK_FALSE(choose_factors(units, schema, "", {{"age", use::drop}}));
  std::vector<starling::dataset::column> of_site{{"height", use::number, 2},
                                                 {"Sugar", use::number, 3}};
  erase_unused_columns(of_site, schema);
  CHECK(*choose_factors(units, schema, "", of_site) == column_factors{{"sugar", 3}});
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
