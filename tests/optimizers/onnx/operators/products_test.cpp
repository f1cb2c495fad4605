#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("products do what the standard's tests say") {
  starling::deploy::check_standard({"MatMul", "Gemm"}, 10);
}
