#pragma once

#include <memory>

#include "optimizers/networks/stack/chain.hpp"

namespace starling::optimizers {

/// What a body makes of its inputs, and the inputs themselves. Where their shapes differ, the
/// inputs pass a 1×1 convolution with the body's stride.
///
/// Paper: He et al., "Deep residual learning for image recognition", CVPR 2016.
class residual final : public builtin_layer {
 public:
  /// `body`: made for `inputs`; it makes their height and width, or what a stride leaves of them.
  residual(std::unique_ptr<const chain> body, layer_shape inputs);

  [[nodiscard]] std::string name() const override;
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return body_->outputs(); }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override;
  [[nodiscard]] bool keeps_numbers() const override { return body_->keeps_numbers(); }
  [[nodiscard]] double flops() const override;
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override { return body_->records_examples(); }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// What the body sees of a step.
  [[nodiscard]] step of_body(const step& s) const;

  std::unique_ptr<const chain> body_;
  std::unique_ptr<const layer> shortcut_;  ///< Null: the inputs as they are.
  std::size_t inputs_;
  std::size_t body_dimension_;
  bool apart_;  ///< The body's last layer wants its outputs back, as they were before the sum.
};

}  // namespace starling::optimizers
