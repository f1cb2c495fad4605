#pragma once

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

/// x Φ(x): a ReLU without a bend (Hendrycks and Gimpel 2016).
class gelu final : public builtin_layer {
 public:
  explicit gelu(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "gelu"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override {
    kernels::gelu(s.inputs, s.examples * shape_.size(), s.outputs);
  }
  void backward(const step& s, const step_back& d) const override {
    if (d.input_deltas == nullptr) return;
    kernels::gelu_back(s.inputs, d.output_deltas, s.examples * shape_.size(), d.input_deltas);
  }

 private:
  layer_shape shape_;
};

}  // namespace starling::optimizers
