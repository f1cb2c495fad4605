#include "optimizers/networks/stack/tied_embedding.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/stack/layer_text.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

namespace {

std::unique_ptr<const layer> decoder(const std::vector<std::string>& text) {
  auto all = read_layers(text, {1, 3, 1}, 5);
  REQUIRE_MESSAGE(all, all.error());
  return std::move(all->front());
}

}  // namespace

TEST_CASE("what is said at a place is held against each token") {
  const auto one = decoder({"tied 2", "relu", "end"});
  CHECK(one->dimension() == 5 * 2 + 3 * 2);
  const std::vector<float> words{1, 0, 0, 1, 1, 1, 2, 0, 0, 3, 0, 0, 0, 0, 1, 0};
  // Token 1 is (0, 1); at the last place (1, 1).
  CHECK(outputs_of(*one, words, {1, 3, 1}) ==
        std::vector<float>{0, 1, 1, 0, 3, 2, 0, 2, 4, 0, 1, 1, 2, 2, 3});
}

TEST_CASE("the way back through a tied embedding agrees with central differences") {
  const auto one =
      decoder({"tied 4 positions 6 vocabulary 7", "residual", "layer_norm", "attention 2", "end",
               "residual", "linear 8", "silu", "linear 4", "end", "end"});
  CHECK(one->outputs() == layer_shape{1, 3, 7});
  CHECK(gradient_error(*one, {1, 3, 1}) < 0.02);
}
