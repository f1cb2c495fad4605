#pragma once

#include "optimizers/core/layers/layer.hpp"
#include "optimizers/networks/kernels/max_pool.hpp"

namespace starling::optimizers {

/// The largest of each square of pixels, channel by channel; what does not fill a square is left
/// out.
class max_pooling final : public builtin_layer {
 public:
  /// `side`: of the squares, in pixels.
  max_pooling(std::size_t side, layer_shape inputs) : side_(side), inputs_(inputs) {}

  [[nodiscard]] std::string name() const override;
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override {
    return {inputs_.height / side_, inputs_.width / side_, inputs_.channels};
  }
  [[nodiscard]] bool wants_outputs() const override { return true; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  [[nodiscard]] kernels::pool squares() const;

  std::size_t side_;
  layer_shape inputs_;
};

/// The mean of each channel over all pixels.
class mean_pooling final : public builtin_layer {
 public:
  explicit mean_pooling(layer_shape inputs) : inputs_(inputs) {}

  [[nodiscard]] std::string name() const override { return "mean_pool"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, inputs_.channels}; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  layer_shape inputs_;
};

}  // namespace starling::optimizers
