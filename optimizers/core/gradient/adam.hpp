#pragma once

#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::optimizers {

/// Adam; weight decay is added to the gradient (an L2 penalty), or shrinks the parameters past the
/// moments (AdamW).
///
/// Memory: 2 d floats.
/// Papers: Kingma, Ba, "Adam: A Method for Stochastic Optimization", ICLR 2015, Algorithm 1;
///         Loshchilov, Hutter, "Decoupled Weight Decay Regularization", ICLR 2019, Algorithm 2.
class adam final : public update_rule {
 public:
  explicit adam(const starling::strategy::adam& options);
  explicit adam(const starling::strategy::adamw& options);
  void begin(messages::round_number round) override;
  double step(const model& learned, std::span<float> parameters, std::span<const float> adopted,
              const batch& examples) override;
  /// One step along a gradient that the caller has computed.
  void apply(std::span<float> parameters, std::span<const float> gradient);
  void exchange(state& s, std::size_t dimension) override;
  void describe(training_request& into) const override;
  void continue_from(optimizer_memory memory) override;

 private:
  float initial_rate_;
  starling::strategy::rate_schedule schedule_;
  float learning_rate_;  ///< In this round.
  float beta1_;
  float beta2_;
  float epsilon_;
  float weight_decay_;
  bool decoupled_ = false;
  messages::tensor first_;     ///< Mean of the gradients.
  messages::tensor second_;    ///< Mean of their squares.
  double beta1_power_ = 1;     ///< beta1 to the number of steps.
  double beta2_power_ = 1;
};

}  // namespace starling::optimizers
