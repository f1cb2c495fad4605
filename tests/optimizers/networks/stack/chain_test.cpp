#include "optimizers/networks/stack/chain.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/dense.hpp"
#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"
#include "optimizers/networks/layers/picture/pooling.hpp"
#include "optimizers/networks/layers/relu.hpp"

using namespace starling::optimizers;

TEST_CASE("what is computed again gives the same gradient, for less memory") {
  const layer_shape inputs{6, 6, 3};
  const auto made = [&](bool recompute) {
    std::vector<std::unique_ptr<const layer>> parts;
    for (int i = 0; i < 5; ++i) {
      parts.push_back(std::make_unique<convolution>(convolution::options{3, 3, 1}, inputs));
      parts.push_back(std::make_unique<relu>(inputs));
    }
    parts.push_back(std::make_unique<dense>(4, inputs));
    return chain(std::move(parts), {recompute});
  };
  const chain keeps = made(false);
  const chain again = made(true);
  CHECK(gradient_error(again, inputs) < 0.02);
  CHECK(again.kept() <= keeps.kept() * 6 / 10);
  CHECK(again.layout().back().name == keeps.layout().back().name);

  starling::messages::random_source random(3);
  std::vector<float> parameters(keeps.dimension());
  keeps.initialise(parameters, random);
  std::vector<float> x(2 * inputs.size());
  for (float& v : x) v = static_cast<float>(random.normal());
  const auto gradient_of = [&](const chain& one) {
    arena memory;
    std::vector<float> kept(2 * one.kept());
    std::vector<float> out(8);
    std::vector<float> gradient(parameters.size());
    const layer::step s{2, parameters.data(), x.data(), out.data(), kept.data(), &memory, 1};
    one.forward(s);
    one.backward(s, {out.data(), nullptr, gradient.data()});
    return gradient;
  };
  CHECK(gradient_of(again) == gradient_of(keeps));
}

TEST_CASE("layers one after the other go back as one, whoever works in place") {
  const layer_shape inputs{5, 6, 2};
  std::vector<std::unique_ptr<const layer>> parts;
  parts.push_back(std::make_unique<relu>(inputs));
  parts.push_back(std::make_unique<convolution>(convolution::options{4, 3, 1}, inputs));
  parts.push_back(std::make_unique<relu>(layer_shape{5, 6, 4}));
  parts.push_back(std::make_unique<max_pooling>(2, layer_shape{5, 6, 4}));
  parts.push_back(std::make_unique<relu>(layer_shape{2, 3, 4}));
  parts.push_back(std::make_unique<dense>(3, layer_shape{2, 3, 4}));
  const chain all(std::move(parts));
  CHECK(gradient_error(all, inputs) < 0.02);
  CHECK(all.outputs() == layer_shape{1, 1, 3});
  CHECK(all.dimension() == 2 * 4 * 9 + 4 + 24 * 3 + 3);
  CHECK(all.layout()[2].name == "5.weight");
  CHECK(all.layout()[2].offset == 2 * 4 * 9 + 4);
  CHECK(all.flops() == 2.0 * 2 * 4 * 9 * 30 + 2.0 * 24 * 3);
}
