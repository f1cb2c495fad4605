#include "optimizers/core/kernels/products/weight_products.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/products/bf16_tile.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers;
using namespace starling::optimizers::kernels;

namespace {

std::vector<product_path> bf16_paths() {
  std::vector<product_path> all{product_path::bf16_portable};
  if (native_bf16_kernel()) all.push_back(product_path::bf16_native);
  return all;
}

void check_affine_map(product_path path, dense_shape s) {
  starling::messages::random_source random(8);
  const std::size_t weights = s.inputs * s.outputs;
  const auto w = small_integers(weights + s.outputs, random);
  const auto x = small_integers(s.examples * s.inputs, random);
  const auto d = small_integers(s.examples * s.outputs, random);
  const affine_map map(path, s, w.data());
  std::vector<float> y(d.size(), 9), below(x.size(), 9), gradient = w;
  map.forward(x.data(), y.data());
  CHECK(y == plain_product({{s.examples, s.outputs, s.inputs}, x.data(), w.data()}, &w[weights]));
  auto expected = plain_product(
      {{s.inputs, s.outputs, s.examples}, x.data(), d.data(), gradient.data(), true, false, true});
  const std::vector<float> ones(s.examples, 1);
  const auto bias = plain_product({{1, s.outputs, s.examples}, ones.data(), d.data()}, &w[weights]);
  expected.insert(expected.end(), bias.begin(), bias.end());
  map.backward(x.data(), d.data(), gradient.data(), below.data());
  CHECK(gradient == expected);
  CHECK(
      below ==
      plain_product({{s.examples, s.inputs, s.outputs}, d.data(), w.data(), nullptr, false, true}));
}

constexpr std::size_t text_tokens = 23;
constexpr std::size_t text_places = 9;

std::shared_ptr<const network> text_network(const std::vector<std::string>& stack,
                                            activation_storage how) {
  const std::vector<std::size_t> shape{1, text_places, 1};
  return build_network(stack, shape, text_places, text_tokens, loss_kind::cross_entropy, {how})
      .value();
}

/// Texts that count upward in steps of 1 or 2, chosen at random.
struct counting_texts {
  std::vector<float> inputs, targets;

  counting_texts(std::size_t count, starling::messages::random_source& random) {
    for (std::size_t i = 0; i < count; ++i) {
      std::size_t token = random.below(text_tokens);
      for (std::size_t place = 0; place < text_places; ++place) {
        inputs.push_back(static_cast<float>(token));
        token = (token + 1 + random.below(2)) % text_tokens;
      }
      targets.push_back(static_cast<float>(token));
    }
  }
};

}  // namespace

TEST_CASE("an affine map and its backward pass are exact on integers, on every path") {
  auto paths = bf16_paths();
  paths.push_back(product_path::float32);
  for (const product_path path : paths) {
    check_affine_map(path, {1, 7, 3});
    check_affine_map(path, {50, 49, 67});
  }
}

TEST_CASE("bf16 alone asks for bfloat16 products, and gets them where the processor has them") {
  using starling::model::precision;
  const auto path_of = [](precision p) {
    starling::model::gpt_small options;
    options.precision = p;
    return storage_of(options).products;
  };
  CHECK(path_of(precision::fp32) == product_path::float32);
  CHECK(path_of(precision::fp16) == product_path::float32);
  CHECK(path_of(precision::bf16) ==
        (native_bf16_kernel() ? product_path::bf16_native : product_path::float32));
}

TEST_CASE("bfloat16 products reach each layer that has them in training, and not in evaluation") {
  starling::messages::random_source random(9);
  const counting_texts texts(3, random);
  const batch examples{texts.inputs, texts.targets};
  for (const auto& stack :
       std::vector<std::vector<std::string>>{{"embed 8", "linear auto"},
                                             {"embed 23", "residual", "attention 1", "end"},
                                             {"tied 8", "layer_norm", "end"}}) {
    const auto full = text_network(stack, {});
    const auto w = initial_parameters(*full, 1);
    std::vector<float> exact(w.size()), rounded(w.size());
    const double loss = full->gradient(w.values(), examples, exact);
    for (const product_path path : bf16_paths()) {
      const auto half = text_network(stack, {.products = path});
      CHECK(half->gradient(w.values(), examples, rounded) != loss);
      double off = 0, all = 0;
      for (std::size_t i = 0; i < w.size(); ++i) {
        off += std::pow(exact[i] - rounded[i], 2);
        all += std::pow(exact[i], 2);
      }
      CHECK(std::sqrt(off / all) < 0.02);  // some units of the last place, 2^-8
      CHECK(half->evaluate(w.values(), examples).loss == full->evaluate(w.values(), examples).loss);
    }
  }
}

TEST_CASE("a decoder that trains with bfloat16 products ends within 2 % of the loss of float32") {
  const auto final_loss = [](activation_storage how) {
    const auto net =
        text_network({"tied 16", "residual", "layer_norm", "attention 2", "end", "residual",
                      "layer_norm", "linear 32", "gelu", "linear 16", "end", "layer_norm", "end"},
                     how);
    auto w = initial_parameters(*net, 7);
    starling::messages::random_source random(10);
    for (int i = 0; i < 200; ++i) {
      const counting_texts some(8, random);
      net->descend(w.mutate(), {some.inputs, some.targets}, 0.1F);
    }
    const counting_texts held_out(100, random);
    return net->evaluate(w.values(), {held_out.inputs, held_out.targets}).loss;
  };
  const double full = final_loss({});
  CHECK(full < std::log(text_tokens) / 2);  // half of what guessing loses
  for (const product_path path : bf16_paths()) {
    CHECK(std::abs(final_loss({.halves = half_format::bf16, .products = path}) / full - 1) < 0.02);
  }
}
