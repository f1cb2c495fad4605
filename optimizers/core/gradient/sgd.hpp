#pragma once

#include "optimizers/core/gradient/learning_rate.hpp"
#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::optimizers {

struct sgd_options {
  float learning_rate = 0.1F;
  float momentum = 0;
  float weight_decay = 0;
  float proximal = 0;  ///< FedProx' mu; 0 is plain local SGD.
  starling::strategy::rate_schedule schedule{};
};

/// Stochastic gradient descent with momentum, weight decay and FedProx' proximal term:
/// g = ∇loss(w) + weight_decay w + proximal (w - adopted); v = momentum v + g; w -= learning_rate
/// v.
///
/// Cost:   one `model::descend` when the three are 0, else a gradient and one pass over d.
/// Memory: d floats with momentum, none without.
/// Papers: Polyak 1964 in the form of Sutskever et al., ICML 2013, the rate outside the velocity;
///         Li et al., "Federated Optimization in Heterogeneous Networks", MLSys 2020.
class sgd final : public update_rule {
 public:
  explicit sgd(const sgd_options& options) : options_(options), rate_(options.learning_rate) {}
  void begin(messages::round_number round) override {
    rate_ = learning_rate(round, options_.learning_rate, options_.schedule);
  }
  double step(const model& learned, std::span<float> parameters, std::span<const float> adopted,
              const batch& examples) override;
  double first_step(const model& learned, std::span<float> parameters,
                    std::span<const float> adopted, const batch& examples) override {
    if (plain()) return learned.descend_from(adopted, parameters, examples, rate_);
    return update_rule::first_step(learned, parameters, adopted, examples);
  }
  void exchange(state& s, std::size_t dimension) override {
    optimizers::exchange(s, velocity_, dimension);
  }
  void describe(training_request& into) const override;
  void continue_from(optimizer_memory memory) override;

 private:
  [[nodiscard]] bool plain() const {
    return options_.momentum == 0 && options_.weight_decay == 0 && options_.proximal == 0;
  }

  sgd_options options_;
  float rate_;  ///< In this round.
  messages::tensor velocity_;
};

}  // namespace starling::optimizers
