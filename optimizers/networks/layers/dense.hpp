#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each output is a product of all inputs.
///
/// Parameters: the weight, outputs × inputs, then the bias.
class dense final : public builtin_layer {
 public:
  dense(std::size_t units, layer_shape inputs);

  [[nodiscard]] std::string name() const override { return "dense " + std::to_string(units_); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, units_}; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] double flops() const override {
    return 2 * static_cast<double>(inputs_) * static_cast<double>(units_);
  }
  /// Weights: normal with deviation sqrt(2 / inputs) (He et al. 2015). Biases: 0.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  std::size_t units_;
  std::size_t inputs_;
};

}  // namespace starling::optimizers
