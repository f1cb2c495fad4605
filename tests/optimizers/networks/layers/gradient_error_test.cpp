#include "optimizers/networks/layers/gradient_error.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/relu.hpp"

using namespace starling::optimizers;

namespace {

/// Twice its inputs, and a way back that says three times.
class wrong final : public layer {
 public:
  [[nodiscard]] std::string name() const override { return "wrong"; }
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, 5}; }
  void forward(const step& s) const override {
    for (std::size_t i = 0; i < 5 * s.examples; ++i) s.outputs[i] = 2 * s.inputs[i];
  }
  void backward(const step& s, const step_back& d) const override {
    for (std::size_t i = 0; i < 5 * s.examples; ++i) d.input_deltas[i] = 3 * d.output_deltas[i];
  }
};

}  // namespace

TEST_CASE("a way back that does not fit is found") {
  CHECK(gradient_error(wrong(), {1, 1, 5}) == doctest::Approx(0.5).epsilon(0.01));
  CHECK(gradient_error(relu({1, 1, 5}), {1, 1, 5}) < 0.001);
}
