#include "optimizers/inference/inputs/model_reader.hpp"

#include <doctest/doctest.h>

namespace so = starling::optimizers;

TEST_CASE("filled-in cells do not hide the reader of a model") {
  so::table_schema schema;
  schema.inputs = {"stay"};
  schema.scaling.missing = {40'000};
  so::input_range range{{0}, {86'400}};
  const auto rows = [](float day) {
    so::dataset all;
    all.features = 1;
    for (int i = 0; i < 10; ++i) all.inputs.insert(all.inputs.end(), {0, day, 40'000});
    all.targets.resize(all.inputs.size());
    return all;
  };
  const auto seconds = rows(86'400), days = rows(1);
  CHECK(so::find_model_reader(schema, range, &seconds, &days, {}).version ==
        starling::reader_version::v1);
  range = {};
  CHECK(so::find_model_reader(schema, range, &seconds, &days, {}).is_ambiguous);
  CHECK_FALSE(so::find_model_reader(schema, range, &days, &days, {}).is_ambiguous);
}
