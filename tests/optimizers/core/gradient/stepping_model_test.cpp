#include "optimizers/core/gradient/stepping_model.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <thread>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/core/models/zoo.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling::optimizers;

TEST_CASE("stepping model: gradients that are added layer by layer have the same bits") {
  decoder_shape shape{2, 64, 2, 4};
  shape.vocabulary = 4'000;
  constexpr std::size_t examples = 41, parts = 32;  // too many for a whole gradient each
  for (const auto& storage :
       {activation_storage{}, {.recompute = true}, {.halves = kernels::half_format::fp16}}) {
    const auto net = *build_network(decoder_layers(shape), std::vector<std::size_t>{1, 4, 1}, 4, 50,
                                    loss_kind::cross_entropy, {storage});
    std::vector<float> parameters(net->dimension()), whole(parameters), in_pieces(parameters),
        tokens(4 * examples);
    starling::messages::random_source random(3);
    net->initialise(parameters, random);
    for (float& token : tokens) token = static_cast<float>(random.below(50));
    const batch some{tokens, std::span(tokens).first(examples)};
    const side_by_side backwards = [](std::size_t count, const auto& part) {
      std::vector<std::jthread> threads;
      while (count-- > 0) threads.emplace_back(part, count);
    };
    CHECK(stepping_model(net, {parts}).gradient(parameters, some, whole) ==
          stepping_model(net, {parts, 0, backwards}).gradient(parameters, some, in_pieces));
    CHECK((whole == in_pieces));
  }
}

namespace {

struct task {
  std::shared_ptr<const model> whole;
  std::vector<float> w, x, y;

  explicit task(std::shared_ptr<const model> of) : whole(std::move(of)), w(whole->dimension()) {
    starling::messages::random_source random(4);
    whole->initialise(w, random);
    for (std::size_t i = 0; i < 7 * whole->features(); ++i) {
      x.push_back(static_cast<float>(random.normal()));
    }
    y = {0, 1, 2, 0, 1, 2, 0};
  }
  std::vector<float> gradient(const model& of) const {
    std::vector<float> g(w.size());
    of.gradient(w, {x, y}, g);
    return g;
  }
};

task small() {
  return task(std::make_shared<const mlp>(
      std::vector<std::size_t>{5, 3}, starling::model::activation::relu, loss_kind::cross_entropy));
}

}  // namespace

TEST_CASE("the gradient of a batch is that of its parts, whoever works on them") {
  const task t = small();
  const auto expected = t.gradient(*t.whole);
  const auto in_order = t.gradient(stepping_model(t.whole, {.micro_batches = 3}));
  for (std::size_t i = 0; i < expected.size(); ++i) {
    CHECK(in_order[i] == doctest::Approx(expected[i]).epsilon(1e-4));
  }
  const side_by_side backwards = [](std::size_t count, const auto& part) {
    while (count-- > 0) part(count);
  };
  CHECK(t.gradient(stepping_model(t.whole, {.micro_batches = 3, .threads = backwards})) ==
        in_order);
  CHECK(t.gradient(stepping_model(t.whole, {.micro_batches = 99})).size() == expected.size());
  CHECK(stepping_model(t.whole, {}).plain());
}

TEST_CASE("a gradient is no longer than it may be") {
  const task t = small();
  const auto whole = t.gradient(*t.whole);
  const auto clipped = t.gradient(stepping_model(t.whole, {.clip = 0.01F}));
  double squares = 0;
  for (const float g : clipped) squares += static_cast<double>(g) * static_cast<double>(g);
  CHECK(std::sqrt(squares) == doctest::Approx(0.01).epsilon(1e-4));
  CHECK(clipped[0] * whole[1] == doctest::Approx(clipped[1] * whole[0]));
  CHECK(t.gradient(stepping_model(t.whole, {.clip = 1'000})) == whole);
}

TEST_CASE("what is observed goes a tenth of the way to what a batch shows") {
  const std::vector<std::size_t> shape{5};
  const auto built = build_network(std::vector<std::string>{"batch_norm", "dense 3"}, shape, 5, 3,
                                   loss_kind::cross_entropy);
  REQUIRE(built);
  const task t(*built);
  const stepping_model steps(t.whole, {});
  CHECK_FALSE(steps.plain());
  const auto g = t.gradient(steps);
  constexpr std::size_t mean = 10;  // behind 5 scales and 5 shifts
  CHECK(g[mean] == 0);
  auto w = t.w;
  steps.follow(w);
  double shown = 0;
  for (std::size_t i = 0; i < 7; ++i) shown += static_cast<double>(t.x[5 * i]) / 7;
  CHECK(w[mean] == doctest::Approx(0.1 * shown));
  CHECK(w[0] == t.w[0]);
}

TEST_CASE("a step has the bits of its gradient applied afterwards, whoever adds it up") {
  // Enough parameters for two threads to share the sum.
  const task t(std::make_shared<const mlp>(std::vector<std::size_t>{601, 500, 3},
                                           starling::model::activation::relu,
                                           loss_kind::cross_entropy));
  const side_by_side backwards = [](std::size_t count, const auto& part) {
    while (count-- > 0) part(count);
  };
  for (const std::size_t parts : {1U, 3U}) {
    for (const float clip : {0.0F, 0.01F}) {
      const stepping_model in_order(t.whole, {parts, clip});
      const auto g = t.gradient(in_order);
      auto expected = t.w, alone = t.w, shared = t.w;
      for (std::size_t i = 0; i < g.size(); ++i) expected[i] -= 0.25F * g[i];
      in_order.descend(alone, {t.x, t.y}, 0.25F);
      stepping_model(t.whole, {parts, clip, backwards}).descend(shared, {t.x, t.y}, 0.25F);
      CHECK((alone == expected));
      CHECK((shared == expected));
    }
  }
}
