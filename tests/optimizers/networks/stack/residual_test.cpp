#include "optimizers/networks/stack/residual.hpp"

#include <doctest/doctest.h>

#include "optimizers/networks/layers/gradient_error.hpp"
#include "optimizers/networks/stack/layer_text.hpp"
#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

namespace {

std::unique_ptr<const layer> built(const std::vector<std::string>& text, const layer_shape& in) {
  auto all = read_layers(text, in, 10);
  REQUIRE_MESSAGE(all, all.error());
  return std::move(all->front());
}

}  // namespace

TEST_CASE("inputs are added to what the layers between make") {
  const auto one = built({"residual", "relu", "end"}, {1, 1, 3});
  CHECK(outputs_of(*one, {}, {1, -2, 3}) == std::vector<float>{2, -2, 6});
  CHECK(one->name() == "residual (relu)");
}

TEST_CASE("the way back through residual joins agrees with central differences") {
  const std::vector<std::string> texts[] = {
      {"residual", "conv 4", "group_norm 2", "relu", "conv 4", "end"},
      {"residual", "conv 6 3 stride 2", "relu", "conv 6", "end"},
      {"residual", "residual", "conv 4", "end", "relu", "end"},
      {"residual", "conv 3", "max_pool", "end"},
  };
  for (const auto& text : texts) {
    CAPTURE(text[1]);
    for (const layer_shape& inputs : {layer_shape{5, 7, 4}, layer_shape{6, 6, 4}}) {
      if (text[2] == "max_pool" && inputs.height % 2 == 1) continue;  // nothing to add it to
      CHECK(gradient_error(*built(text, inputs), inputs) < 0.02);
    }
  }
}
