#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// While it is learned, each number is left out with one probability, and those that stay grow by
/// as much; else nothing happens.
///
/// Paper: Srivastava et al., "Dropout", JMLR 2014.
class dropout final : public builtin_layer {
 public:
  /// `share`: of the numbers that are left out, in [0, 1).
  dropout(double share, layer_shape inputs) : share_(share), shape_(inputs) {}

  [[nodiscard]] std::string name() const override;
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// `to` = `from` where it stays, times what that grows by.
  void keep(const float* from, const step& s, float* to) const;
  void apply_mask(std::span<const float> from, std::uint64_t seed, float* to) const;

  double share_;
  layer_shape shape_;
};

}  // namespace starling::optimizers
