#include "optimizers/networks/pretrained/gpt2_layout.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/loss.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling::optimizers;

namespace {

const decoder_shape small_shape{1, 8, 2, 6, 12, 300, layer_keyword::relu};

std::optional<gpt2_layout> layout_with(std::size_t line, const std::string& instead) {
  auto layers = decoder_layers(small_shape);
  layers[line] = instead;
  const std::vector<std::size_t> shape{1, 4, 1};
  return gpt2_layout_of(*build_network(layers, shape, 4, 256, loss_kind::cross_entropy).value());
}

}  // namespace

TEST_CASE("a decoder's blocks get the names of GPT-2, and adapters go with their weight") {
  const auto layout = layout_with(7, "linear 12 lora 3");
  REQUIRE(layout);
  CHECK(layout->shape == small_shape);
  REQUIRE(layout->tensors.size() == 16);
  const auto& wide = layout->tensors[10];
  CHECK(wide.name == "h.0.mlp.c_fc.weight");
  REQUIRE(wide.adapters.size() == 2);
  CHECK(wide.adapters[1].shape == std::vector<std::size_t>{3, 12});
  CHECK(layout->tensors.back().name == "ln_f.bias");
}

TEST_CASE("a network with other layers is no GPT-2") {
  CHECK_FALSE(layout_with(2, "relu"));
  CHECK_FALSE(layout_with(8, "layer_norm"));
  CHECK_FALSE(layout_with(11, "linear 8"));
}
