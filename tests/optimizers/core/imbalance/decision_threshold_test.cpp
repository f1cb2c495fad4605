#include "optimizers/core/imbalance/decision_threshold.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "optimizers/core/models/mlp.hpp"

using namespace starling::optimizers;

TEST_CASE("the positive class is predicted from the threshold on, else the likeliest other") {
  const std::vector<float> probabilities{0.6F, 0.15F, 0.25F};
  CHECK(decide(probabilities, {1, 0.15F}) == 1);
  CHECK(decide(probabilities, {1, 0.16F}) == 0);
  CHECK(decide(probabilities, {0, 0.7F}) == 2);
}

TEST_CASE("a threshold changes predictions and accuracy, and not the loss") {
  const auto plain = std::make_shared<const mlp>(
      std::vector<std::size_t>{1, 2}, starling::model::activation::relu, loss_kind::cross_entropy);
  const std::vector<float> parameters{0, 1, 0, 0};  // p(1) = 1 / (1 + exp(-x))
  const std::vector<float> inputs{-3, -1, 2};       // 0.05, 0.27, 0.88
  const std::vector<float> targets{0, 1, 1};
  const batch examples{inputs, targets};
  const auto low = with_threshold(plain, {1, 0.2F});
  CHECK(dynamic_cast<const predictor&>(*low).predict(parameters, examples) == targets);
  CHECK(low->evaluate(parameters, examples).accuracy == 1);
  CHECK(plain->evaluate(parameters, examples).accuracy == doctest::Approx(2.0 / 3));
  CHECK(low->evaluate(parameters, examples).loss == plain->evaluate(parameters, examples).loss);
  CHECK(with_threshold(plain, {1, 0}) == plain);
}
