#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <numeric>
#include <vector>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/private_options.hpp"

/// Softmax regression on two Gaussian clusters that differ in the first input. Inputs from
/// `informative` on are 0. A longer task has the rows of a shorter one, and then more.
inline starling::optimizers::learning_task clusters_task(std::size_t rows, std::size_t features = 4,
                                                         std::size_t informative = 4) {
  using namespace starling::optimizers;
  auto data = std::make_shared<dataset>();
  data->features = features;
  data->classes = 2;
  starling::messages::random_source random(5);
  for (std::size_t i = 0; i < rows; ++i) {
    data->targets.push_back(static_cast<float>(i % 2));
    for (std::size_t k = 0; k < features; ++k) {
      const double centre = k > 0 ? 0 : i % 2 == 0 ? -3 : 3;
      data->inputs.push_back(k < informative ? static_cast<float>(centre + random.normal()) : 0);
    }
  }
  std::vector<std::uint32_t> indices(rows);
  std::iota(indices.begin(), indices.end(), std::uint32_t{0});
  const auto learned =
      std::make_shared<mlp>(std::vector<std::size_t>{features, 2},
                            starling::model::activation::relu, loss_kind::cross_entropy);
  return {learned, {data, indices}, data, initial_parameters(*learned, 1)};
}

inline starling::optimizers::private_options test_privacy(unsigned char key = 1) {
  return {.clip = 1,
          .noise_multiplier = 1,
          .sample_rate = 0.1,
          .samples = {400},
          .key = {std::byte{key}}};
}
