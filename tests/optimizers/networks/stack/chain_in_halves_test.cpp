#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/data/digits.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/layers/layer.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling::optimizers;
using kernels::half_format;

namespace {

using words = std::vector<std::string>;

std::shared_ptr<const network> built(const words& stack, const std::vector<std::size_t>& shape,
                                     activation_storage how) {
  return build_network(stack, shape, shape[0] * shape[1], 10, loss_kind::cross_entropy, {how})
      .value();
}

/// |a − b| / |a| of the first `count` numbers of two gradients.
double apart(const network& a, const network& b, std::span<const float> w, const batch& examples,
             std::size_t count) {
  std::vector<float> x(w.size()), y(w.size());
  a.gradient(w, examples, x);
  b.gradient(w, examples, y);
  double off = 0, all = 0;
  for (std::size_t i = 0; i < count; ++i) {
    off += std::pow(x[i] - y[i], 2);
    all += std::pow(x[i], 2);
  }
  return std::sqrt(off / all);
}

}  // namespace

TEST_CASE("in 16 bits a network keeps less, and its gradient is off by their rounding") {
  const std::vector<float> x{1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 3, 3, 1, 7, 5, 2, 8, 4}, y{3, 1};
  for (const auto& [stack, shape] : std::vector<std::pair<words, std::vector<std::size_t>>>{
           {{"conv 5", "batch_norm", "gelu", "residual", "conv 5", "silu", "end", "dropout 0.2",
             "dense auto"},
            {3, 3}},
           {{"tied 8", "residual", "layer_norm", "attention 2", "end", "linear 8", "layer_norm",
             "end", "linear auto"},
            {1, 9, 1}}}) {
    const auto full = built(stack, shape, {});
    const auto w = initial_parameters(*full, 1);
    for (const bool recompute : {false, true}) {
      // Some units of the last place: 2^-11 and 2^-8.
      for (const auto& [format, off_max] :
           {std::pair(half_format::fp16, 0.005), {half_format::bf16, 0.04}}) {
        const auto half = built(stack, shape, {recompute, format});
        CHECK(half->layers().kept() < full->layers().kept() * 6 / 10);
        const double off = apart(*full, *half, w.values(), {x, y}, w.size());
        CHECK(off > 0);
        CHECK(off < off_max);
      }
    }
  }
}

TEST_CASE("loss scaling keeps deltas that fp16 has no room for, small or large") {
  const words stack{"dense 4", "dense auto"};
  const auto full = built(stack, {2, 2}, {});
  const auto half = built(stack, {2, 2}, {.halves = half_format::fp16});
  const std::vector<float> x{1, 2, 3, 4}, y{3};
  constexpr std::size_t first_layer = 20;
  for (const float factor : {2e-8F, 1e7F}) {
    auto w = initial_parameters(*full, 1);
    for (float& one : w.mutate().subspan(first_layer)) one *= factor;
    CHECK(apart(*full, *half, w.values(), {x, y}, first_layer) < 0.02);
  }
}

TEST_CASE("mixed precision ends within 2 % of the loss of float32") {
  const auto data = load_digits({.samples = 400, .side = 12}, 7).value();
  const batch all{data.train->inputs, data.train->targets};
  const auto final_loss = [&](activation_storage how) {
    const auto net =
        built({"conv 8", "max_pool", "relu", "dense 32", "relu", "dense auto"}, {12, 12}, how);
    auto w = initial_parameters(*net, 7);
    for (int i = 0; i < 200; ++i) net->descend(w.mutate(), all, 0.05F);
    return net->evaluate(w.values(), all).loss;
  };
  const double full = final_loss({});
  CHECK(full < 1);
  for (const auto format : {half_format::fp16, half_format::bf16}) {
    CHECK(std::abs(final_loss({.halves = format}) / full - 1) < 0.02);
  }
}
