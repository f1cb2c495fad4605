#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each place of a text takes from itself and those before it what resembles what it looks for, in
/// several heads side by side.
///
/// Parameters: the weight and bias of queries, keys and values (channels × 3 channels), then those
/// of
///             the outputs.
/// Memory:     per example and head, places² numbers are kept.
/// Paper: Vaswani et al., "Attention is all you need", NeurIPS 2017; causal.
class attention final : public builtin_layer {
 public:
  /// `heads` divides the channels.
  attention(std::size_t heads, layer_shape inputs) : heads_(heads), shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "attention " + std::to_string(heads_); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override;
  [[nodiscard]] double flops() const override;
  /// Weights: normal with deviation sqrt(1 / channels). Biases: 0.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  struct parts;
  struct head;
  [[nodiscard]] parts parts_of(const step& s) const;
  void attend(const head& h, arena& scratch) const;
  void attend_back(const head& h, const float* deltas, float* to, arena& scratch) const;

  std::size_t heads_;
  layer_shape shape_;
};

}  // namespace starling::optimizers
