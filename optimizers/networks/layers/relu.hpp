#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// max(x, 0).
class relu final : public builtin_layer {
 public:
  explicit relu(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "relu"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool in_place() const override { return true; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  layer_shape shape_;
};

}  // namespace starling::optimizers
