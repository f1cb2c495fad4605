#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("convolutions and pools do what the standard's tests say") {
  starling::optimizers::check_standard(
      {"Conv", "MaxPool", "AveragePool", "GlobalMaxPool", "GlobalAveragePool"}, 20);
}

TEST_CASE("a convolution in one dimension has strides and padding") {
  using namespace starling::optimizers;
  const onnx_tensor x{{1, 1, 5}, {1, 2, 3, 4, 5}};
  const onnx_tensor weights{{1, 1, 2}, {1, 10}};
  const std::vector inputs{&x, &weights};
  onnx_node node{"Conv"};
  node.attributes["pads"].wholes = {1, 0};
  node.attributes["strides"].wholes = {2};
  CHECK(alike(find_operation("Conv")({node, inputs, 17}), {{1, 1, 3}, {10, 32, 54}}));
}
