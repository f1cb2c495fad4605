#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// At each place, numbers of all its channels, with the same weights everywhere.
///
/// Parameters: the weight, input channels × units, then the bias.
class linear final : public builtin_layer {
 public:
  linear(std::size_t units, layer_shape inputs) : units_(units), inputs_(inputs) {}

  [[nodiscard]] std::string name() const override { return "linear " + std::to_string(units_); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override {
    return {inputs_.height, inputs_.width, units_};
  }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] double flops() const override;
  /// Weights: normal with deviation sqrt(1 / channels). Biases: 0.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  std::size_t units_;
  layer_shape inputs_;
};

}  // namespace starling::optimizers
