#pragma once

#include "optimizers/networks/layers/text/linear.hpp"

namespace starling::optimizers {

/// A `linear` with an adapter beside it: x W + b + x A B, where A and B are narrow. Whoever tunes a
/// large model learns these alone.
///
/// Parameters: those of `linear`, then `lora_a` (channels × rank) and `lora_b` (rank × units).
/// Paper: Hu et al., "LoRA: Low-rank adaptation of large language models", ICLR 2022.
class low_rank final : public builtin_layer {
 public:
  low_rank(std::size_t units, std::size_t rank, layer_shape inputs)
      : wide_(units, inputs), units_(units), rank_(rank), inputs_(inputs) {}

  [[nodiscard]] std::string name() const override {
    return wide_.name() + " lora " + std::to_string(rank_);
  }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return wide_.outputs(); }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] double flops() const override;
  /// A is normal with deviation sqrt(1 / channels), B is 0: at first there is no adapter.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// A, behind the parameters of `linear`; B follows it.
  [[nodiscard]] std::size_t first() const { return (inputs_.channels + 1) * units_; }
  [[nodiscard]] std::size_t second() const { return first() + inputs_.channels * rank_; }
  /// x A, of a step's inputs.
  [[nodiscard]] const float* narrowed(const step& s) const;

  linear wide_;
  std::size_t units_, rank_;
  layer_shape inputs_;
};

}  // namespace starling::optimizers
