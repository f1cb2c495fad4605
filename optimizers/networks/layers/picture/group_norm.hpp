#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each group of channels, over all pixels of an example, gets mean 0 and deviation 1, then each
/// channel a scale and a shift that are learned. It needs no batch, so members whose batches
/// differ learn the same function.
///
/// Parameters: the scale, then the shift.
/// Paper: Wu and He, "Group normalization", ECCV 2018.
class group_norm final : public builtin_layer {
 public:
  /// `groups` divides the channels.
  group_norm(std::size_t groups, layer_shape inputs) : groups_(groups), shape_(inputs) {}

  [[nodiscard]] std::string name() const override {
    return "group_norm " + std::to_string(groups_);
  }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override { return 2 * shape_.channels; }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  std::size_t groups_;
  layer_shape shape_;
};

}  // namespace starling::optimizers
