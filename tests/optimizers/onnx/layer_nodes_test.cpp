#include "optimizers/onnx/layer_nodes.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "optimizers/networks/layers/relu.hpp"

using namespace starling;

namespace {

struct odd final : optimizers::layer {
  [[nodiscard]] std::string name() const override { return "odd"; }
  [[nodiscard]] optimizers::layer_shape outputs() const override { return {1, 1, 1}; }
  void forward(const step& /*s*/) const override {}
  void backward(const step& /*s*/, const step_back& /*d*/) const override {}
};

}  // namespace

TEST_CASE("a layer becomes nodes, and one of one's own has no form in ONNX") {
  optimizers::onnx_graph to;
  const optimizers::layer_shape shape{1, 1, 1};
  CHECK(optimizers::add_layer(optimizers::relu(shape), shape, "x", nullptr, to) == "n0");
  CHECK_THROWS_WITH_AS(optimizers::add_layer(odd(), shape, "x", nullptr, to),
                       "there is nothing like 'odd' in ONNX", std::invalid_argument);
}
