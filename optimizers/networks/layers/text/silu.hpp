#pragma once

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

/// x / (1 + exp(-x)), another ReLU without a bend (Elfwing, Uchibe and Doya 2017).
class silu final : public builtin_layer {
 public:
  explicit silu(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "silu"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override {
    kernels::silu(s.inputs, s.examples * shape_.size(), s.outputs);
  }
  void backward(const step& s, const step_back& d) const override {
    if (d.input_deltas == nullptr) return;
    kernels::silu_back(s.inputs, d.output_deltas, s.examples * shape_.size(), d.input_deltas);
  }

 private:
  layer_shape shape_;
};

}  // namespace starling::optimizers
