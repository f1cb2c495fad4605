#pragma once

#include "optimizers/networks/layers/picture/group_norm.hpp"

namespace starling::optimizers {

/// While it is learned, each channel gets mean 0 and deviation 1 over all pixels of all examples;
/// when it is asked, what learning has seen stands in for them. Then come a scale and a shift that
/// are learned.
///
/// Where members hold different examples, `group_norm` does better: it needs no others (Hsieh et
/// al., "The non-IID data quagmire", ICML 2020).
///
/// Parameters: the scale, the shift, then the mean and variance that were seen, which are observed.
/// Paper: Ioffe and Szegedy, "Batch normalization", ICML 2015.
class batch_norm final : public builtin_layer {
 public:
  explicit batch_norm(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "batch_norm"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override { return 2 * shape_.channels; }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// All examples as one, each channel a group.
  [[nodiscard]] group_norm over(std::size_t examples) const {
    return {shape_.channels, {examples * shape_.height, shape_.width, shape_.channels}};
  }

  layer_shape shape_;
};

}  // namespace starling::optimizers
