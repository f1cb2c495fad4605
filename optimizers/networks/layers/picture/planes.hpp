#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Pictures whose file has one channel after the other, as PyTorch saves them: the channels of a
/// pixel come together. Only the first layer may be one.
class planes final : public builtin_layer {
 public:
  explicit planes(layer_shape outputs) : shape_(outputs) {}

  [[nodiscard]] std::string name() const override { return "planes"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override {
    const std::size_t pixels = shape_.pixels();
    for (std::size_t i = 0; i < s.examples; ++i) {
      const float* const from = s.inputs + i * shape_.size();
      float* const to = s.outputs + i * shape_.size();
      for (std::size_t c = 0; c < shape_.channels; ++c) {
        for (std::size_t p = 0; p < pixels; ++p) to[p * shape_.channels + c] = from[c * pixels + p];
      }
    }
  }
  void backward(const step& /*s*/, const step_back& /*d*/) const override {}

 private:
  layer_shape shape_;
};

}  // namespace starling::optimizers
