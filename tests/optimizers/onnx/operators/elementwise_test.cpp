#include "tests/optimizers/onnx/operators/standard_tests.hpp"

TEST_CASE("operators on single numbers do what the standard's tests say") {
  starling::optimizers::check_standard(
      {"Add",        "Sub",      "Mul",   "Div",  "Pow",       "Max",  "Min", "Relu",
       "Sigmoid",    "Tanh",     "Exp",   "Log",  "Sqrt",      "Erf",  "Neg", "Abs",
       "Reciprocal", "Identity", "IsNaN", "Clip", "LeakyRelu", "Where"},
      40);
}

TEST_CASE("activations, remainders and comparisons do what the standard's tests say") {
  starling::optimizers::check_standard(
      {"HardSwish", "HardSigmoid", "Softplus", "Elu", "Selu", "PRelu", "Floor", "Ceil", "Sin",
       "Cos", "Equal", "Less", "Greater"},
      25);
  starling::optimizers::check_standard({"Mod"}, 7);
  starling::optimizers::check_standard({"ConstantOfShape"}, 2);
}

TEST_CASE("Gelu is x times the normal distribution function, or its tanh approximation") {
  using namespace starling::optimizers;
  const onnx_tensor x{{2}, {1, -2}};
  const std::vector inputs{&x};
  onnx_node node{"Gelu"};
  const auto exact = find_operation("Gelu")({node, inputs, 20}).numbers;
  CHECK(exact[0] == doctest::Approx(0.8413447));
  CHECK(exact[1] == doctest::Approx(-0.0455003));
  node.attributes["approximate"].text = "tanh";
  CHECK(find_operation("Gelu")({node, inputs, 20}).numbers[0] == doctest::Approx(0.841192));
}
