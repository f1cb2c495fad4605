#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("operators on shapes do what the standard's tests say") {
  starling::optimizers::check_standard(
      {"Reshape", "Flatten", "Transpose", "Squeeze", "Gather", "Unsqueeze", "Concat", "Slice",
       "Constant", "Expand", "Shape"},
      50);
}
