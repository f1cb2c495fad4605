#include "optimizers/core/model_files/input_range.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::optimizers;

namespace {

optimizers::dataset rows_of_width(std::size_t features, const std::vector<float>& inputs) {
  optimizers::dataset examples;
  examples.features = features;
  examples.inputs = inputs;
  examples.targets.resize(inputs.size() / features);
  return examples;
}

}  // namespace

TEST_CASE("the training range is in the data's unit, rounded outward") {
  auto train = rows_of_width(2, {-1.37F, 0, 2.13F, 0});
  train.feature_names = {"weight", "sex=x"};
  optimizers::data_split data{std::make_shared<optimizers::dataset>(train), nullptr};
  data.scaling = {.offset = {80, 0}, .factor = {0.1F, 1}};
  auto range = input_range_of(data, starling::dataset::csv{});
  CHECK(range.low == std::vector<float>{66, 0});
  CHECK(range.high == std::vector<float>{102, 1});
  data.members = {{"here", 2, 0}, {"elsewhere", 0, 0}};
  CHECK(input_range_of(data, starling::dataset::csv{}).high[0] == 110);
  // Given scales promise that no number of a site's own leaves it.
  CHECK(input_range_of(data, starling::dataset::csv{.scale = starling::dataset::scaling::given})
            .high[0] == 120);
  CHECK(input_range_of(data, starling::dataset::text{}).low.empty());
}

TEST_CASE("values far outside the training range are named, and nearby ones are not") {
  const input_range range{{60}, {200}};
  const optimizers::table_schema schema{.inputs = {"sugar"}};
  const auto warnings = [&](const std::vector<float>& values) {
    return range_warnings(range, schema, rows_of_width(1, values));
  };
  CHECK(warnings({45, 100, 250}).empty());
  CHECK(warnings({100, 1800}).at(0).starts_with("'sugar' is far outside the training range"));
  CHECK(warnings({100, 1800}).at(0).find("in 1 of 2 rows") != std::string::npos);
  CHECK(warnings({5.5F}).size() == 1);
  // No single one is far, but they cannot all be there by chance.
  CHECK(warnings(std::vector<float>(10, 220)).size() == 1);
}

TEST_CASE("pixels share one range, and are noticed on either wrong scale") {
  const optimizers::table_schema schema;
  CHECK(range_warnings({{0}, {255}}, schema, rows_of_width(2, {0, 200})).empty());
  CHECK(range_warnings({{0}, {255}}, schema, rows_of_width(2, {0, 1})).at(0).ends_with("already?"));
  CHECK(
      range_warnings({{0}, {1}}, schema, rows_of_width(2, {9, 200})).at(0).find("in 1 of 1 row") !=
      std::string::npos);
}

TEST_CASE("a model without a recorded range still notices what its scaling makes huge") {
  const optimizers::table_schema schema{.inputs = {"sugar", "count"},
                                        .scaling = {.offset = {5, 0}, .factor = {1, 1}}};
  const auto range = assumed_input_range(schema.scaling);
  CHECK(range_warnings(range, schema, rows_of_width(2, {8, 1000})).empty());
  CHECK(range_warnings(range, schema, rows_of_width(2, {90, 0})).size() == 1);
}
