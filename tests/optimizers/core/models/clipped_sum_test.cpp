#include "optimizers/core/models/clipped_sum.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/core/imbalance/class_weights.hpp"
#include "optimizers/core/imbalance/decision_threshold.hpp"
#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/layers/layer.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/networks/build_network.hpp"
#include "tests/optimizers/core/gradient/parabola.hpp"

using namespace starling::optimizers;
using starling::messages::random_source;

namespace {

constexpr std::size_t classes = 5;
constexpr std::size_t rows = 9;
/// Float32 sums of a few hundred terms, in different orders.
constexpr double rounding = 2e-5;

using numbers = std::vector<float>;
using made_model = std::shared_ptr<const model>;

struct trial {
  std::string name;
  made_model learned;
  bool has_tokens = false;
  bool has_dropout = false;
};

made_model stack(const std::vector<std::string>& text, const std::vector<std::size_t>& shape,
                 activation_storage storage = {}) {
  const auto features =
      std::accumulate(shape.begin(), shape.end(), std::size_t{1}, std::multiplies<>());
  const auto built =
      build_network(text, shape, features, classes, loss_kind::cross_entropy, {storage});
  REQUIRE_MESSAGE(built, built.error());
  return *built;
}

made_model perceptron(std::vector<std::size_t> layers, bool tanh = false) {
  using starling::model::activation;
  const auto loss = layers.back() == 1 ? loss_kind::squared : loss_kind::cross_entropy;
  return std::make_shared<mlp>(std::move(layers), tanh ? activation::tanh : activation::relu, loss);
}

made_model only(const std::vector<std::string>& names, const made_model& whole) {
  return std::make_shared<partial_model>(whole, names, initial_parameters(*whole, 3));
}

std::vector<trial> trials() {
  const std::vector<std::size_t> image{6, 6, 3};
  const std::vector<std::size_t> text{1, 6, 1};
  const std::vector<std::string> cnn{"conv 12", "max_pool", "relu", "conv 8",    "max_pool 3",
                                     "relu",    "dense 7",  "relu", "dense auto"};
  const std::vector<std::string> resnet{
      "conv 12", "group_norm 2", "relu", "residual", "conv 8 3 stride 2", "group_norm 2",
      "relu",    "conv 8",       "end",  "relu",     "mean_pool",         "dense auto"};
  const std::vector<std::string> decoder{
      "tied 8",           "residual", "layer_norm", "attention 2", "end", "residual",
      "linear 12 lora 2", "gelu",     "linear 8",   "end",         "end"};
  const auto deep = perceptron({40, 7, 6, classes});
  return {{"linear", perceptron({6, 1})},
          {"softmax", perceptron({6, classes})},
          {"mlp", deep},
          {"mlp with tanh", perceptron({6, 7, classes}, true)},
          {"class weights", *with_class_weights(deep, {1, 9, 0.5F, 1, 3})},
          {"threshold", with_threshold(deep, {1, 0.2F})},
          {"biases only", only({"bias"}, deep)},
          {"one weight only", only({"1.weight"}, deep)},
          {"cnn", stack(cnn, image)},
          {"cnn, some blocks", only({"3.weight", "0.bias"}, stack(cnn, image))},
          {"cnn, recomputed", stack(cnn, image, {.recompute = true})},
          {"cnn in fp16", stack(cnn, image, {.halves = kernels::half_format::fp16})},
          {"cnn in bf16", stack(cnn, image, {.halves = kernels::half_format::bf16})},
          {"resnet", stack(resnet, image)},
          {"planes and groups", stack({"conv 6 groups 3", "silu", "dense auto"}, {3, 6, 5})},
          {"layer norm", stack({"dense 7", "layer_norm", "gelu", "dense auto"}, {6})},
          {"dropout", stack({"dense 30", "dropout 0.5", "dense auto"}, {6}), false, true},
          {"graph", stack({"graph_attention 4 2", "graph_pool", "dense auto"}, {4, 7})},
          {"hashed text", stack({"embed_text 16", "dense auto"}, text), true},
          {"transformer", stack({"embed 8", "attention 2", "linear auto"}, text), true},
          {"decoder", stack(decoder, text), true},
          {"lora", only({"lora"}, stack(decoder, text)), true},
          {"dropout in text", stack({"embed 8", "dropout 0.5", "linear auto"}, text), true, true},
          {"a user's model", std::make_shared<parabola>()}};
}

struct examples {
  numbers parameters;
  numbers inputs;
  numbers targets;
  std::vector<std::uint64_t> seeds;

  explicit examples(const trial& t) : parameters(t.learned->dimension()) {
    random_source random(7);
    t.learned->initialise(parameters, random);
    for (float& w : parameters) w += static_cast<float>(0.05 * random.normal());
    for (std::size_t i = 0; i < rows * t.learned->features(); ++i) {
      inputs.push_back(t.has_tokens ? static_cast<float>(random.below(classes))
                                    : static_cast<float>(random.normal()));
    }
    for (std::size_t i = 0; i < rows; ++i) {
      targets.push_back(static_cast<float>(random.below(classes)));
      seeds.push_back(random());
    }
  }
  [[nodiscard]] examples without(std::size_t i) const {
    examples out = *this;
    const auto features = static_cast<std::ptrdiff_t>(inputs.size() / targets.size());
    const auto at = static_cast<std::ptrdiff_t>(i);
    out.inputs.erase(out.inputs.begin() + at * features, out.inputs.begin() + (at + 1) * features);
    out.targets.erase(out.targets.begin() + at);
    out.seeds.erase(out.seeds.begin() + at);
    return out;
  }
  [[nodiscard]] numbers sum(const model& learned, double norm) const {
    numbers out(parameters.size());
    add_clipped_sum(learned, parameters, {inputs, targets}, {norm, seeds}, out);
    return out;
  }
};

double distance(const numbers& a, const numbers& b) {
  double squares = 0;
  for (std::size_t i = 0; i < a.size(); ++i) squares += std::pow(a[i] - b[i], 2);
  return std::sqrt(squares);
}

double length(const numbers& a) {
  return distance(a, numbers(a.size()));
}

/// Each example's own gradient, as plain training computes it.
std::vector<numbers> gradients_of(const trial& t, const examples& e) {
  std::vector<numbers> all(rows, numbers(e.parameters.size()));
  for (std::size_t i = 0; i < rows; ++i) {
    const batch one = batch{e.inputs, e.targets}.slice(i, 1);
    if (t.has_dropout) {  // only this call takes a seed; the norm clips nothing
      add_clipped_sum(*t.learned, e.parameters, one, {1e9, {&e.seeds[i], 1}}, all[i]);
    } else {
      t.learned->gradient(e.parameters, one, all[i]);
    }
  }
  return all;
}

}  // namespace

TEST_CASE("the clipped sum equals that of each example's own gradient, for every kind of model") {
  for (const trial& t : trials()) {
    CAPTURE(t.name);
    const examples e(t);
    const auto gradients = gradients_of(t, e);
    std::vector<double> norms;
    for (const auto& one : gradients) norms.push_back(length(one));
    std::ranges::sort(norms);
    const double norm = norms[rows / 2];  // some examples are clipped and some are not
    REQUIRE(norm > 0);
    numbers expected(e.parameters.size());
    for (const auto& one : gradients) {
      const auto factor = static_cast<float>(std::min(1.0, norm / length(one)));
      for (std::size_t k = 0; k < one.size(); ++k) expected[k] += factor * one[k];
    }
    CHECK(distance(e.sum(*t.learned, norm), expected) < rounding * norm);
    if (t.has_dropout) continue;
    numbers slow(expected.size());
    add_clipped_sum_by_example(*t.learned, e.parameters, {e.inputs, e.targets}, {norm}, slow);
    CHECK(distance(slow, expected) < rounding * norm);
  }
}

TEST_CASE("one added row moves the clipped sum by at most the norm, for every kind of model") {
  constexpr double norm = 1e-3;  // below every gradient's, so the bound is reached
  for (const trial& t : trials()) {
    CAPTURE(t.name);
    const examples e(t);
    const auto all = e.sum(*t.learned, norm);
    for (const std::size_t i : {std::size_t{0}, rows / 2, rows - 1}) {
      const double moved = distance(all, e.without(i).sum(*t.learned, norm));
      CHECK(std::abs(moved / norm - 1) < rounding);
    }
  }
}

TEST_CASE("a row of extreme or non-finite numbers moves the sum by at most the norm") {
  using limits = std::numeric_limits<float>;
  for (const trial& t : trials()) {
    CAPTURE(t.name);
    if (t.has_tokens) continue;  // a tokenizer yields only tokens
    for (const float value : {limits::quiet_NaN(), limits::infinity(), -limits::max(), 1e19F}) {
      CAPTURE(value);
      examples e(t);
      e.inputs[t.learned->features()] = value;  // the second row's first
      if (t.name == "a user's model") e.targets[1] = value;
      CHECK(distance(e.sum(*t.learned, 1), e.without(1).sum(*t.learned, 1)) <= 1 + rounding);
    }
  }
}

TEST_CASE("an example with a non-finite gradient counts as zero") {
  const trial t{"softmax", perceptron({6, classes})};
  examples e(t);
  e.inputs[2 * 6] = std::numeric_limits<float>::quiet_NaN();
  CHECK(distance(e.sum(*t.learned, 1), e.without(2).sum(*t.learned, 1)) < rounding);
}

TEST_CASE("dropout masks follow from an example's seed") {
  const trial t{"dropout", stack({"dense 30", "dropout 0.5", "dense auto"}, {6})};
  examples e(t);
  const auto before = e.sum(*t.learned, 1);
  CHECK(e.sum(*t.learned, 1) == before);
  ++e.seeds[3];
  CHECK(distance(e.sum(*t.learned, 1), before) > 0.1);
  e.seeds.pop_back();
  CHECK_THROWS_AS(static_cast<void>(e.sum(*t.learned, 1)), std::logic_error);
}

TEST_CASE("dense layers, convolutions and their normalisation are clipped in one pass") {
  for (const trial& t : trials()) {
    const auto* layered = dynamic_cast<const network*>(t.learned.get());
    if (layered == nullptr) continue;
    CAPTURE(t.name);
    const bool by_example =
        t.name.starts_with("cnn in") || t.name == "graph" || layered->reads_text();
    CHECK(layered->layers().records_examples() == !by_example);
  }
  const auto mixing = stack({"conv 4", "batch_norm", "dense auto"}, {6, 6, 3});
  CHECK_FALSE(dynamic_cast<const network&>(*mixing).layers().records_examples());
}

TEST_CASE("a batch that is recorded in several groups has the same clipped sum") {
  const trial t{"wide", stack({"conv 200 1", "conv 200", "mean_pool", "dense auto"}, {2, 2, 3})};
  const examples e(t);  // 360,000 weights: five examples at a time
  numbers slow(e.parameters.size());
  add_clipped_sum_by_example(*t.learned, e.parameters, {e.inputs, e.targets}, {1}, slow);
  CHECK(distance(e.sum(*t.learned, 1), slow) < rounding);
}
