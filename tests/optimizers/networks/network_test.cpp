#include "optimizers/networks/network.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <utility>
#include <vector>

#include "optimizers/core/data/digits.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling::optimizers;
using starling::messages::random_source;

namespace {

dataset pictures(std::vector<std::size_t> shape, std::size_t features) {
  dataset one;
  one.name = "pictures";
  one.features = features;
  one.classes = 10;
  one.inputs.resize(features);
  one.targets = {3};
  one.shape = std::move(shape);
  return one;
}

std::size_t dimension_of(const starling::model::options& o, const dataset& d) {
  const auto made = make_model(o, d);
  REQUIRE_MESSAGE(made, made.error());
  return (*made)->dimension();
}

std::string why(const starling::model::options& o, const dataset& d) {
  const auto made = make_model(o, d);
  return made ? "" : made.error();
}

}  // namespace

TEST_CASE("presets have the parameters that the docs say") {
  const auto grey = pictures({28, 28}, 784);
  CHECK(dimension_of(starling::model::cnn_small{}, grey) == 421'642);
  CHECK(dimension_of(starling::model::resnet_8{}, grey) == 77'898);
  dataset text = pictures({1, 64, 1}, 64);
  text.classes = 256;
  CHECK(dimension_of(starling::model::gpt_small{}, text) == 17'735'936);
  CHECK(dimension_of(starling::model::gpt_medium{}, text) == 124'439'808);
  CHECK(dimension_of(starling::model::gpt_large{}, text) == 355'871'744);
  const auto colour = pictures({32, 32, 3}, 3'072);
  CHECK(dimension_of(starling::model::cnn_small{}, colour) == 545'098);
  CHECK(dimension_of(starling::model::resnet_8{}, colour) == 78'186);
}

TEST_CASE("dense layers with a ReLU are a multilayer perceptron") {
  const std::vector<std::size_t> shape{12};
  const auto built = build_network(std::vector<std::string>{"dense 7", "relu", "dense 4"}, shape,
                                   12, 4, loss_kind::cross_entropy);
  REQUIRE(built);
  const mlp other({12, 7, 4}, starling::model::activation::relu, loss_kind::cross_entropy);
  REQUIRE((*built)->dimension() == other.dimension());
  random_source random(3);
  std::vector<float> w(other.dimension());
  other.initialise(w, random);
  std::vector<float> x(5 * 12);
  for (float& v : x) v = static_cast<float>(random.normal());
  const std::vector<float> y{0, 1, 2, 3, 0};
  std::vector<float> a(w.size());
  std::vector<float> b(w.size());
  CHECK((*built)->gradient(w, {x, y}, a) == doctest::Approx(other.gradient(w, {x, y}, b)));
  for (std::size_t i = 0; i < a.size(); ++i) CHECK(std::abs(a[i] - b[i]) < 1e-5F);
  CHECK((*built)->predict(w, {x, y}) == other.predict(w, {x, y}));
  CHECK((*built)->evaluate(w, {x, y}).accuracy == other.evaluate(w, {x, y}).accuracy);
  CHECK((*built)->layout()[2].name == "layers.2.weight");
}

TEST_CASE("a small convolutional network learns the digits") {
  const auto data = load_digits({.samples = 600, .side = 14}, 7);
  REQUIRE(data);
  const auto made = make_model(
      starling::model::network{{"conv 8", "max_pool", "relu", "dense 32", "relu", "dense auto"}},
      *data->train);
  REQUIRE_MESSAGE(made, made.error());
  random_source random(7);
  std::vector<float> w((*made)->dimension());
  (*made)->initialise(w, random);
  const batch all{data->train->inputs, data->train->targets};
  const double before = (*made)->evaluate(w, all).loss;
  for (int i = 0; i < 150; ++i) (*made)->descend(w, all, 0.3F);
  CHECK((*made)->evaluate(w, all).loss < before / 4);
  CHECK((*made)->evaluate(w, {data->test->inputs, data->test->targets}).accuracy > 0.8);
}

TEST_CASE("a network whose last layer does not fit the data is refused") {
  const auto text = why(starling::model::network{{"dense 9"}}, pictures({6, 6}, 36));
  CHECK(text.find("says 9 numbers") != std::string::npos);
  CHECK(text.find("end with 'dense auto'") != std::string::npos);
}

TEST_CASE("a small language model learns what comes next") {
  dataset text;
  text.name = "text";
  text.features = 8;
  text.classes = 4;
  text.shape = {1, 8, 1};
  for (int piece = 0; piece < 40; ++piece) {  // each token is the sum of the two before it, mod 4
    int a = piece % 4;
    int b = piece / 4 % 4;
    for (int i = 0; i < 8; ++i) {
      text.inputs.push_back(static_cast<float>(a));
      a = std::exchange(b, (a + b) % 4);
    }
    text.targets.push_back(static_cast<float>(a));
  }
  const auto made =
      make_model(starling::model::network{{"embed 16", "residual", "layer_norm", "attention 2",
                                           "end", "residual", "layer_norm", "linear 64", "gelu",
                                           "linear 16", "end", "layer_norm", "linear auto"}},
                 text);
  REQUIRE_MESSAGE(made, made.error());
  random_source random(7);
  std::vector<float> w((*made)->dimension());
  (*made)->initialise(w, random);
  const batch all{text.inputs, text.targets};
  CHECK((*made)->evaluate(w, all).loss > 1);
  for (int i = 0; i < 400; ++i) (*made)->descend(w, all, 0.1F);
  CHECK((*made)->evaluate(w, all).accuracy > 0.85);  // the second token is anybody's guess
  const auto& reads = dynamic_cast<const network&>(**made);
  const std::vector<float> begun{1, 2, 3};
  const auto next = reads.next(w, begun);
  REQUIRE(next.size() == 4);
  CHECK(next[1] > 0.9F);  // 2 + 3 = 5
}

TEST_CASE("a tiny decoder learns a thousand tokens by heart") {
  dataset text;
  text.name = "text";
  text.features = 50;
  text.classes = 20;
  text.shape = {1, 50, 1};
  random_source random(5);
  for (int i = 0; i < 1'000; ++i) text.inputs.push_back(static_cast<float>(random.below(20)));
  for (int i = 50; i <= 1'000; i += 50) {
    text.targets.push_back(text.inputs[static_cast<std::size_t>(i % 1'000)]);
  }
  const auto made =
      make_model(starling::model::network{{"tied 64", "residual", "layer_norm", "attention 4",
                                           "end", "residual", "layer_norm", "linear 256", "gelu",
                                           "linear 64", "end", "residual", "layer_norm",
                                           "attention 4", "end", "layer_norm", "end"},
                                          true},
                 text);
  REQUIRE_MESSAGE(made, made.error());
  std::vector<float> w((*made)->dimension());
  (*made)->initialise(w, random);
  const auto steps = make_update_rule(starling::strategy::adamw{.learning_rate = 0.003F});
  steps->begin({1});
  const batch all{text.inputs, text.targets};
  double loss = 3;
  int taken = 0;
  while (loss > 0.1 && taken < 400) {
    loss = steps->step(**made, w, w, all);
    ++taken;
  }
  CHECK(loss < 0.1);
}

TEST_CASE("a table that is no graph is not told that graph_pool takes images") {
  auto table = pictures({}, 3);
  table.feature_names = {"age", "height", "weight"};
  const auto why = [&](const char* first) {
    return make_model(starling::model::network{{first, "dense auto"}}, table).error();
  };
  CHECK(why("mean_pool").find("its layers take images") != std::string::npos);
  CHECK(why("graph_pool").find("layer 1, 'graph_pool': it wants a graph") != std::string::npos);
}
