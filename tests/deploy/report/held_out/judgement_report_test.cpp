#include "deploy/report/held_out/judgement_report.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "tests/optimizers/inference/sample_model.hpp"

using starling::deploy::to_json;
using starling::deploy::to_text;
using starling::optimizers::dataset;
using starling::optimizers::judge;
using starling::optimizers::to_trained_model;

TEST_CASE("an evaluation is printed as tables of classes, confusions and thresholds, or as JSON") {
  const auto model = to_trained_model(sample_file());
  dataset rows;
  rows.features = 2;
  rows.classes = 2;
  rows.class_names = model->schema.classes;
  rows.inputs = {2, 1, 3, 1, 1, 2, 5, 0, 0, 9};
  rows.targets = {0, 0, 0, 1, NAN};  // right, right, taken for big, taken for young, unknown
  const auto said = judge(*model, rows);
  CHECK(said.left_out == 1);
  CHECK(to_text(said) ==
        "4 rows (1 more without a known label): accuracy 50.0 %, 2 right\n\n"
        "class  rows  right  recall  precision\n"
        "young  3     2      66.7 %  66.7 %\n"
        "big    1     0      0.0 %   0.0 %\n\n"
        "Taken for:\n"
        "true class  young  big\n"
        "young       2      1\n"
        "big         1      0\n\n"
        "Each class against the rest:\n"
        "class  AUC    average precision\n"
        "young  0.000  0.639\n"
        "big    0.000  0.250\n\n"
        "Thresholds for 'big' (F1 is best at 0.006693):\n"
        "threshold  recall   precision\n"
        "0.006693   100.0 %  25.0 %\n");
  const auto json = nlohmann::json::parse(to_json(said));
  CHECK(json["target"] == "kind");
  CHECK(json["examples"] == 4);
  CHECK(json["left_out"] == 1);
  CHECK(json["accuracy"] == 0.5);
  CHECK(json["held_out"]["classes"][0]["taken_for"] == std::vector<int>{2, 1});
}

TEST_CASE("the report of a regression has errors and no accuracy") {
  const auto model = to_trained_model(sample_regression());
  dataset rows;
  rows.features = 1;
  rows.inputs = {0, 2};
  rows.targets = {1, 6};  // as scaled: 110 and 160; the model says 110 and 170
  const auto said = judge(*model, rows);
  CHECK(
      to_text(said).starts_with("2 rows: root mean square error 7.071; always the mean gives 25"));
  CHECK_FALSE(nlohmann::json::parse(to_json(said)).contains("accuracy"));
}

TEST_CASE("the report counts the examples that have no label") {
  dataset rows;
  rows.features = 2;
  rows.classes = 2;
  rows.inputs = {2, 1};
  rows.targets = {NAN};
  const auto said = judge(*to_trained_model(sample_file()), rows);
  CHECK_FALSE(said.figures);
  CHECK(nlohmann::json::parse(to_json(said))["left_out"] == 1);
}
