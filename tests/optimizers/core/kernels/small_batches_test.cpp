#include "optimizers/core/kernels/small_batches.hpp"

#include <doctest/doctest.h>

#include <vector>

#include "messages/types/random.hpp"

using namespace starling::optimizers;

TEST_CASE("products of small batches are those of three loops") {
  starling::messages::random_source random(1);
  const auto whole_numbers = [&](std::size_t count) {  // their sums are exact in any order
    std::vector<float> all(count);
    for (float& v : all) v = static_cast<float>(random.below(5)) - 2;
    return all;
  };
  for (const dense_shape s :
       {dense_shape{1, 1, 1}, {4, 7, 3}, {10, 784, 32}, {64, 315, 131}, {5, 40, 6}}) {
    const auto x = whole_numbers(s.examples * s.inputs), w = whole_numbers(s.outputs * s.inputs);
    const auto d = whole_numbers(s.examples * s.outputs);
    auto y = d, stepped = w;
    std::vector<float> gradient(w.size());
    for (std::size_t i = 0; i < s.examples; ++i) {
      for (std::size_t j = 0; j < s.outputs; ++j) {
        for (std::size_t k = 0; k < s.inputs; ++k) {
          y[i * s.outputs + j] += x[i * s.inputs + k] * w[j * s.inputs + k];
          const float part = 0.5F * d[i * s.outputs + j] * x[i * s.inputs + k];
          stepped[j * s.inputs + k] += part;
          gradient[j * s.inputs + k] += part;
        }
      }
    }
    auto found = d;
    kernels::add_small_outputs(s, x.data(), w.data(), found.data());
    CHECK(found == y);
    found = w;
    kernels::add_small_gradient(s, 0.5F, d.data(), x.data(), found.data(), found.data());
    CHECK(found == stepped);
    kernels::add_small_gradient(s, 0.5F, d.data(), x.data(), nullptr, found.data());
    CHECK(found == gradient);
    kernels::add_small_gradient(s, 0.5F, d.data(), x.data(), w.data(), found.data());
    CHECK(found == stepped);
  }
}
