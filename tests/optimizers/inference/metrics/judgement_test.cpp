#include "optimizers/inference/metrics/judgement.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "tests/optimizers/inference/sample_model.hpp"

using starling::optimizers::dataset;
using starling::optimizers::judge;
using starling::optimizers::to_trained_model;

TEST_CASE("accuracy, each class and what it was taken for are counted where the truth is known") {
  const auto model = to_trained_model(sample_file());
  dataset rows;
  rows.features = 2;
  rows.classes = 2;
  rows.class_names = model->schema.classes;
  rows.inputs = {2, 1, 3, 1, 1, 2, 5, 0, 0, 9};
  rows.targets = {0, 0, 0, 1, NAN};  // right, right, taken for big, taken for young, unknown
  const auto said = judge(*model, rows);
  CHECK(said.left_out == 1);
  CHECK(said.target == "kind");
  REQUIRE(said.figures);
  CHECK(said.figures->confusion == std::vector<std::uint64_t>{2, 1, 1, 0});
}

TEST_CASE("errors are told in the target's unit") {
  const auto model = to_trained_model(sample_regression());
  dataset rows;
  rows.features = 1;
  rows.inputs = {0, 2};
  rows.targets = {1, 6};  // as scaled: 110 and 160; the model says 110 and 170
  const auto said = judge(*model, rows);
  REQUIRE(said.figures);
  CHECK(said.figures->rmse == doctest::Approx(std::sqrt(50.0)));
  CHECK(said.figures->errors.back().error == doctest::Approx(10));
}

TEST_CASE("without any truth there is nothing to tell") {
  dataset rows;
  rows.features = 2;
  rows.classes = 2;
  rows.inputs = {2, 1};
  rows.targets = {NAN};
  const auto said = judge(*to_trained_model(sample_file()), rows);
  CHECK_FALSE(said.figures);
  CHECK(said.left_out == 1);
}
