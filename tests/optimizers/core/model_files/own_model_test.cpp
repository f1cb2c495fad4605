#include "optimizers/core/model_files/own_model.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/inference/predictions.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "tests/optimizers/inference/nearest_mean.hpp"

using namespace starling;
using namespace starling::optimizers;

namespace {

safetensors_model nearest_mean_file() {
  optimizers::dataset train;
  train.features = 1;
  train.classes = 2;
  auto notes = notes_on_sizes(train);
  notes.merge(notes_on_own_model(nearest_mean(), "model: {kind: nearest}"));
  return {notes, nearest_mean().layout(), messages::tensor(std::vector<float>{0, 10})};
}

model_factory nearest_mean_factory(double weight) {
  return [weight](const std::string& section, const optimizers::dataset& like) {
    CHECK(section == "model: {kind: nearest}");
    CHECK(like.classes == 2);
    return std::make_shared<nearest_mean>(weight);
  };
}

}  // namespace

TEST_CASE("a program's own classifier predicts the class with the lowest loss") {
  const auto model = to_trained_model(nearest_mean_file(), {}, nearest_mean_factory(1));
  REQUIRE_MESSAGE(model, model.error());
  CHECK(model->warnings.empty());
  optimizers::dataset examples;
  examples.features = 1;
  examples.inputs = {4, 6};
  examples.targets = {0, 0};
  CHECK(to_csv(predict(*model, examples)) == "predicted\n0\n1\n");
  CHECK(to_onnx(*model).error().find("onnx_form") != std::string::npos);
}

TEST_CASE("an own model needs its program, and a changed program is noticed") {
  CHECK(to_trained_model(nearest_mean_file()).error().ends_with("the program that trained it"));
  const auto changed = to_trained_model(nearest_mean_file(), {}, nearest_mean_factory(2));
  REQUIRE(changed);
  CHECK(changed->warnings.at(0).find("another loss") != std::string::npos);
}
