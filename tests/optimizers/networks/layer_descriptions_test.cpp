#include <doctest/doctest.h>

#include <string>
#include <variant>
#include <vector>

#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/networks/stack/layer_text.hpp"

using namespace starling::optimizers;

namespace {

/// Has ten classes or tokens.
chain chain_from(const std::vector<std::string>& stack, const layer_shape& inputs) {
  return chain(read_layers(stack, inputs, 10).value());
}

template <class Kind>
const Kind& kind_at(const layer_kind::chain& all, std::size_t i) {
  return std::get<Kind>(all.parts.at(i).description.kind);
}

}  // namespace

TEST_CASE("a description has each layer's sizes, its offset, and a residual block's shortcut") {
  const auto layers = chain_from({"conv 4 5", "residual", "conv 6 3 stride 2", "group_norm 3",
                                  "end", "max_pool", "dense auto"},
                                 {8, 8, 1});
  const auto all = std::get<layer_kind::chain>(layers.describe().kind);
  REQUIRE(all.parts.size() == 4);
  CHECK(kind_at<layer_kind::convolution>(all, 0).padding == 2);
  CHECK(all.parts[1].source == &layers.at(1));
  CHECK(all.parts[1].offset == 5 * 5 * 4 + 4);

  const auto& block = kind_at<layer_kind::residual>(all, 1);
  CHECK(kind_at<layer_kind::group_norm>(block.body, 1).groups == 3);
  CHECK(kind_at<layer_kind::group_norm>(block.body, 1).inputs == layer_shape{4, 4, 6});
  const auto shortcut = block.shortcut.value_or(layer_kind::convolution{});
  CHECK(shortcut.inputs == layer_shape{8, 8, 4});
  CHECK(shortcut.filters == 6);
  CHECK(shortcut.kernel == 1);
  CHECK(shortcut.stride == 2);
  CHECK(block.shortcut_offset == 3 * 3 * 4 * 6 + 6 + 2 * 6);

  CHECK(kind_at<layer_kind::max_pooling>(all, 2).side == 2);
  CHECK(kind_at<layer_kind::dense>(all, 3).inputs == 2 * 2 * 6);
  CHECK(kind_at<layer_kind::dense>(all, 3).units == 10);
}

TEST_CASE("the description of a tied embedding has its table and its body") {
  const auto layers = chain_from(
      {"tied 8 positions 6", "attention 2", "dropout 0.25", "linear 8 lora 3", "end"}, {1, 4, 1});
  const auto tied = std::get<layer_kind::tied_embedding>(layers.at(0).describe().kind);
  CHECK(tied.words.length == 4);
  CHECK(tied.words.tokens == 10);
  CHECK(tied.words.places == 6);
  CHECK(tied.words.width == 8);
  CHECK(tied.body_offset == (10 + 6) * 8);
  CHECK(kind_at<layer_kind::attention>(tied.body, 0).heads == 2);
  CHECK(kind_at<layer_kind::dropout>(tied.body, 1).share == 0.25);
  CHECK(kind_at<layer_kind::low_rank>(tied.body, 2).rank == 3);
  CHECK(kind_at<layer_kind::low_rank>(tied.body, 2).wide.inputs == layer_shape{1, 4, 8});
}

TEST_CASE("the description of a graph's layer counts its features without the adjacency") {
  const auto layers = chain_from({"graph_attention 4 2", "graph_pool"}, {3, 8, 1});
  const auto all = std::get<layer_kind::chain>(layers.describe().kind);
  CHECK(kind_at<layer_kind::graph_attention>(all, 0).features == 5);
  CHECK(kind_at<layer_kind::graph_attention>(all, 0).heads == 2);
  CHECK(kind_at<layer_kind::graph_pooling>(all, 1).vertices == 3);
  CHECK(kind_at<layer_kind::graph_pooling>(all, 1).features == 4);
}
