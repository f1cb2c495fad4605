#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("normalisations do what the standard's tests say") {
  starling::optimizers::check_standard(
      {"BatchNormalization", "InstanceNormalization", "LayerNormalization", "Softmax", "LogSoftmax",
       "ReduceMean"},
      20);
}
