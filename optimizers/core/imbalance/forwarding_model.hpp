#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/predictor.hpp"

namespace starling::optimizers {

/// Behaves exactly as the model that it wraps; derived classes override what they change.
/// Predictions are empty where that model is no `predictor`.
class forwarding_model : public model, public predictor {
 public:
  explicit forwarding_model(std::shared_ptr<const model> inner)
      : inner_(std::move(inner)), answers_(dynamic_cast<const predictor*>(inner_.get())) {}

  [[nodiscard]] std::size_t dimension() const override { return inner_->dimension(); }
  [[nodiscard]] std::size_t features() const override { return inner_->features(); }
  [[nodiscard]] std::vector<parameter_block> layout() const override { return inner_->layout(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override {
    inner_->initialise(parameters, random);
  }
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override {
    return inner_->gradient(parameters, examples, gradient);
  }
  double descend(std::span<float> parameters, const batch& examples,
                 float learning_rate) const override {
    return inner_->descend(parameters, examples, learning_rate);
  }
  double descend_from(std::span<const float> from, std::span<float> to, const batch& examples,
                      float learning_rate) const override {
    return inner_->descend_from(from, to, examples, learning_rate);
  }
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override {
    return inner_->evaluate(parameters, examples);
  }
  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override {
    if (answers_ == nullptr) return {};
    return answers_->predict(parameters, examples);
  }
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override {
    if (answers_ == nullptr) return {};
    return answers_->probabilities(parameters, examples);
  }
  [[nodiscard]] std::vector<float> predict_all_targets(std::span<const float> parameters,
                                                       const batch& examples) const override {
    if (answers_ == nullptr) return {};
    if (answers_->targets_per_example() == 1) return predict(parameters, examples);
    return answers_->predict_all_targets(parameters, examples);
  }
  [[nodiscard]] std::size_t targets_per_example() const override {
    return answers_ == nullptr ? 1 : answers_->targets_per_example();
  }

 protected:
  /// `add_clipped` and `describe` are not forwarded: they would bypass a derived `gradient`.
  [[nodiscard]] const model& inner() const { return *inner_; }

 private:
  std::shared_ptr<const model> inner_;
  const predictor* answers_;
};

}  // namespace starling::optimizers
