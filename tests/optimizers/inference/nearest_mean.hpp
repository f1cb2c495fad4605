#pragma once

#include <algorithm>
#include <cmath>

#include "optimizers/core/models/model.hpp"

/// One parameter for each of two classes; an example of one number belongs to the nearer. It is no
/// `predictor`.
struct nearest_mean final : starling::optimizers::model {
  using batch = starling::optimizers::batch;
  explicit nearest_mean(double loss_weight = 1) : weight(loss_weight) {}

  [[nodiscard]] std::size_t dimension() const override { return 2; }
  [[nodiscard]] std::size_t features() const override { return 1; }
  void initialise(std::span<float> w, starling::messages::random_source&) const override {
    std::ranges::fill(w, 0.0F);
  }
  double gradient(std::span<const float> w, const batch& b, std::span<float> g) const override {
    std::ranges::fill(g, 0.0F);
    return evaluate(w, b).loss;
  }
  [[nodiscard]] starling::optimizers::evaluation evaluate(std::span<const float> w,
                                                          const batch& b) const override {
    const float distance = std::abs(w[static_cast<std::size_t>(b.targets[0])] - b.inputs[0]);
    return {weight * static_cast<double>(distance), std::nan("")};
  }
  double weight;
};
