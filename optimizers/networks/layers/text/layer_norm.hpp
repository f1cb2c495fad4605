#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// The channels of each place get mean 0 and deviation 1, then a scale and a shift that are
/// learned.
///
/// Parameters: the scale, then the shift.
/// Paper: Ba, Kiros and Hinton, "Layer normalization", 2016.
class layer_norm final : public builtin_layer {
 public:
  explicit layer_norm(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "layer_norm"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override { return 2 * shape_.pixels(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  layer_shape shape_;
};

}  // namespace starling::optimizers
