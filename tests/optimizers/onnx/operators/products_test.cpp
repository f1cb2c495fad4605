#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("products do what the standard's tests say") {
  starling::optimizers::check_standard({"MatMul", "Gemm"}, 10);
}
