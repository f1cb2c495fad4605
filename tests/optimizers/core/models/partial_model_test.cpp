#include "optimizers/core/models/partial_model.hpp"

#include <doctest/doctest.h>

#include <numeric>

#include "optimizers/core/models/mlp.hpp"

using namespace starling::optimizers;
using starling::messages::tensor;

TEST_CASE("of a model some blocks are learned, and the others stay") {
  const auto whole =
      std::make_shared<const mlp>(std::vector<std::size_t>{3, 4, 2},
                                  starling::model::activation::relu, loss_kind::cross_entropy);
  std::vector<float> start(whole->dimension());
  std::iota(start.begin(), start.end(), 1.0F);
  for (float& w : start) w /= 10;
  const partial_model part(whole, {"layers.1"}, tensor(std::span<const float>(start)));
  REQUIRE(part.dimension() == 10);
  CHECK(part.layout().front().name == "layers.1.weight");
  CHECK(part.layout().front().offset == 0);

  std::vector<float> own(10, 0.5F);
  const tensor all = part.whole_of(tensor(std::span<const float>(own)));
  CHECK(all.values()[15] == start[15]);
  CHECK(all.values()[16] == 0.5F);
  CHECK(part.part_of(all) == tensor(std::span<const float>(own)));

  const std::vector<float> x{1, 0, 2};
  const std::vector<float> y{1};
  std::vector<float> small(10);
  std::vector<float> large(whole->dimension());
  CHECK(part.gradient(own, {x, y}, small) == whole->gradient(all.values(), {x, y}, large));
  CHECK(small == std::vector<float>(large.begin() + 16, large.end()));
  CHECK(part.evaluate(own, {x, y}).loss == whole->evaluate(all.values(), {x, y}).loss);
  CHECK(part.predict(own, {x, y}) == whole->predict(all.values(), {x, y}));
  CHECK(part.probabilities(own, {x, y}).size() == 2);
}

TEST_CASE("a name that no block has is told") {
  const mlp whole({3, 2}, starling::model::activation::relu, loss_kind::cross_entropy);
  CHECK_FALSE(partial_model::unknown(whole, {"layers.0.w", "bias"}));
  CHECK(partial_model::unknown(whole, {"layers.0.w", "layers.7"}) == "layers.7");
}
