#include "optimizers/inference/model/model_notes.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/model_files/safetensors.hpp"

using starling::optimizers::model_metadata;
using starling::optimizers::read_model_notes;

TEST_CASE("what is written about a model and its data is read back") {
  auto train = std::make_shared<starling::optimizers::dataset>();
  train->feature_names = {"a", "b"};
  train->class_names = {"no", "yes"};
  train->classes = 2;
  train->target_name = "ill";
  starling::optimizers::data_split data{train, nullptr};
  data.scaling = {{1, 2}, {3, 4}, {5, NAN}};
  auto notes = starling::optimizers::notes_on_data(data);
  notes.merge(starling::optimizers::notes_on_model(
      starling::model::mlp{{2, 3, 2}, starling::model::activation::tanh}, *train));
  const auto read = read_model_notes(notes, 2);
  REQUIRE(read);
  CHECK(read->activation == starling::model::activation::tanh);
  CHECK(read->classes == true);
  CHECK(read->schema.inputs == train->feature_names);
  CHECK(read->schema.classes == train->class_names);
  CHECK(read->schema.label == "ill");
  CHECK(read->schema.scaling.factor == data.scaling.factor);
  CHECK(read->schema.scaling.missing[0] == 5);
  CHECK(std::isnan(read->schema.scaling.missing[1]));
  CHECK(read->schema.target.factor == 1);
}

TEST_CASE("metadata that says something else is refused by its key") {
  for (const auto& [key, value] : model_metadata{{"inputs", "[1]"},
                                                 {"classes", "yes"},
                                                 {"input_offset", "[1]"},
                                                 {"input_factor", "[1,2]"},
                                                 {"activation", "gelu"},
                                                 {"output", ""},
                                                 {"target_factor", "0"},
                                                 {"target_offset", "[]"}}) {
    const auto read = read_model_notes({{key, value}}, 2);
    REQUIRE_FALSE(read);
    CHECK(read.error().starts_with("its metadata '" + key + "' must be "));
  }
}
