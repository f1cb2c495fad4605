#pragma once

#include <numeric>

#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/mlp.hpp"

/// Members that fit a line, w x + b, to points of their own.
namespace lines {

using namespace starling::optimizers;
using starling::messages::tensor;

inline tensor line(float w, float b) {
  return tensor(std::vector{w, b});
}

inline learning_task through(std::vector<float> x, std::vector<float> y) {
  auto points = std::make_shared<dataset>();
  points->features = 1;
  points->inputs = std::move(x);
  points->targets = std::move(y);
  std::vector<std::uint32_t> all(points->size());
  std::iota(all.begin(), all.end(), 0U);
  return {std::make_shared<mlp>(std::vector<std::size_t>{1, 1}, starling::model::activation::relu,
                                loss_kind::squared),
          {points, all},
          points,
          line(0, 0)};
}

/// Each step goes half of the way to w = 4, b = 8.
inline learning_task to_four_and_eight() {
  return through({-1, 1}, {4, 12});
}
inline const starling::strategy::sgd half_way{.learning_rate = 0.5F, .work = {.local_steps = 1}};

}  // namespace lines
