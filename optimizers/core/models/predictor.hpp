#pragma once

#include <span>
#include <vector>

#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// A model that can say what it takes an example for. Whoever wants to know looks for it with
/// `dynamic_cast`.
class predictor {
 public:
  virtual ~predictor() = default;
  /// Of each example the class of the largest output, or the value. Shape: size.
  [[nodiscard]] virtual std::vector<float> predict(std::span<const float> parameters,
                                                   const batch& examples) const = 0;
  /// Of each example how likely it is of each class. Shape: size × outputs; empty where the model
  /// answers a number, or cannot tell.
  [[nodiscard]] virtual std::vector<float> probabilities(std::span<const float> /*parameters*/,
                                                         const batch& /*examples*/) const {
    return {};
  }
  /// How many targets of one example `model::evaluate` scores: for a model of text, each token.
  /// `predict` gives only the last.
  [[nodiscard]] virtual std::size_t targets_per_example() const { return 1; }
  /// As `predict`, for all of these targets. Shape: size × targets_per_example.
  [[nodiscard]] virtual std::vector<float> predict_all_targets(std::span<const float> parameters,
                                                               const batch& examples) const {
    return predict(parameters, examples);
  }
};

}  // namespace starling::optimizers
