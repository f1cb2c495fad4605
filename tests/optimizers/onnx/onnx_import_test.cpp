#include "optimizers/onnx/onnx_import.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "optimizers/inference/predictions.hpp"
#include "optimizers/onnx/format/onnx_graph.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "tests/optimizers/inference/sample_model.hpp"

using namespace starling;

TEST_CASE("a model that was exported says the same when it is imported") {
  const auto model = optimizers::to_trained_model(sample_file());
  REQUIRE(model);
  const auto again = optimizers::from_onnx(*optimizers::to_onnx(*model));
  REQUIRE_MESSAGE(again, again.error());
  CHECK(again->schema.classes == std::vector<std::string>{"young", "big"});
  CHECK(again->schema.inputs == std::vector<std::string>{"age", "size"});
  optimizers::dataset two;
  two.features = 2;
  two.inputs = {1, 2, 5, 3};
  two.targets = {1, 0};
  const auto mine = optimizers::predict(*model, two);
  const auto other = optimizers::predict(*again, two);
  CHECK(mine.answers == other.answers);
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(mine.probabilities[i] == doctest::Approx(other.probabilities[i]));
  }
  const optimizers::batch all{two.inputs, two.targets};
  CHECK(again->network->evaluate({}, all).accuracy == 1);
  CHECK(again->network->evaluate({}, all).loss ==
        doctest::Approx(model->network->evaluate(model->parameters.values(), all).loss));
}

TEST_CASE("a graph without a plain input is refused") {
  optimizers::onnx_graph to;
  const auto y = to.add("Relu", {"x"});
  const auto open = optimizers::from_onnx(to.file({"x", {-1, -1}}, y, {"y", {-1, -1}}, {}));
  REQUIRE_FALSE(open);
  CHECK(open.error().find("how many numbers an example has") != std::string::npos);
}

TEST_CASE("a file that takes one example at a time is asked about many") {
  optimizers::onnx_graph to;
  const auto flat = to.add("Reshape", {"x", to.constant(optimizers::onnx_graph::sizes{1, 2})});
  const auto model = optimizers::from_onnx(to.file({"x", {1, 2}}, flat, {"y", {1, 2}}, {}));
  REQUIRE_MESSAGE(model, model.error());
  const std::vector<float> three{1, 0, 0, 1, 1, 0};
  const std::vector<float> none(3);
  CHECK(model->answers->predict({}, {three, none}) == std::vector<float>{0, 1, 0});
}

TEST_CASE("a sigmoid's outputs are probabilities already, and scores never are") {
  const std::vector<float> row{0.25F, 0.75F};
  const std::vector<float> none(1);
  const auto probabilities = [&](const char* last) {
    optimizers::onnx_graph to;
    const auto y = to.add(last, {"x"});
    const auto model = optimizers::from_onnx(to.file({"x", {-1, 2}}, y, {"y", {-1, 2}}, {}));
    REQUIRE(model);
    return model->answers->probabilities({}, {row, none});
  };
  CHECK(probabilities("Sigmoid")[0] == doctest::Approx(0.562177));
  CHECK(probabilities("Sigmoid")[1] == doctest::Approx(0.679179));
  CHECK(probabilities("Relu")[0] == doctest::Approx(0.377541));  // though the scores sum to 1
}
