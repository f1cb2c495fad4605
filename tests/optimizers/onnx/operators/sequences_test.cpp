#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("recurrent layers and Split do what the standard's tests say") {
  starling::optimizers::check_standard({"LSTM"}, 4);
  starling::optimizers::check_standard({"GRU"}, 4);
  starling::optimizers::check_standard({"RNN"}, 4);
  starling::optimizers::check_standard({"Split"}, 6);
}

TEST_CASE("a bidirectional layer reads each sequence from both ends, up to its length") {
  using namespace starling::optimizers;
  const onnx_tensor x{{3, 1, 1}, {1, 2, 7}};
  const onnx_tensor w{{2, 1, 1}, {1, 1}};
  const onnx_tensor r{{2, 1, 1}, {10, 10}};
  const onnx_tensor lengths{{1}, {}, {2}, true};
  const std::vector<const onnx_tensor*> inputs{&x, &w, &r, nullptr, &lengths};
  onnx_node node{"RNN"};
  node.attributes["direction"].text = "bidirectional";
  node.attributes["activations"].texts = {"Relu", "Relu"};
  const auto outputs = find_multi_operation("RNN")({node, inputs, 17});
  CHECK(alike(outputs[0], {{3, 2, 1, 1}, {1, 21, 12, 2, 0, 0}}));
  CHECK(alike(outputs[1], {{2, 1, 1}, {12, 21}}));
  node.attributes["activations"].texts = {"Relu", "Softsign"};
  CHECK_THROWS_AS(find_multi_operation("RNN")({node, inputs, 17}), std::runtime_error);
}
