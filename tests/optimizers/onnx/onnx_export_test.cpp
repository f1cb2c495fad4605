#include "optimizers/onnx/onnx_export.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/inference/sample_model.hpp"

using namespace starling;

TEST_CASE("a model has its input, its output and the names of its classes in the file") {
  const auto model = optimizers::to_trained_model(sample_file());
  REQUIRE(model);
  const auto file = optimizers::to_onnx(*model);
  REQUIRE_MESSAGE(file, file.error());
  for (const auto* word : {"Gemm", "Softmax", "inputs", "probabilities", "classes"}) {
    CHECK_MESSAGE(file->find(word) != std::string::npos, word);
  }
}
