#include "optimizers/core/models/layer_keywords.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling::optimizers;

namespace {

using stack = std::vector<std::string>;

}  // namespace

TEST_CASE("a line's keyword is its whole first word") {
  CHECK(keyword_of(" max_pool\t3") == layer_keyword::max_pool);
  CHECK(keyword_of("embed_text 8") == layer_keyword::embed_text);
  CHECK_FALSE(keyword_of("convolution 3"));
  CHECK_FALSE(keyword_of(""));
  for (int i = 0; i <= static_cast<int>(layer_keyword::graph_vertices); ++i) {
    const auto keyword = static_cast<layer_keyword>(i);
    CHECK(keyword_of(to_string(keyword)) == keyword);
  }
  CHECK(has_layer(stack{"conv 2", " batch_norm"}, layer_keyword::batch_norm));
  CHECK_FALSE(has_layer(stack{"batch_norms"}, layer_keyword::batch_norm));
}

TEST_CASE(
    "convolutions and the pooling of pixels take images, and the pooling of graphs does not") {
  for (const char* line : {"conv 2", "max_pool", "mean_pool"})
    CHECK(takes_images(stack{"relu", line}));
  CHECK_FALSE(takes_images(stack{"graph_attention 4", "graph_pool", "group_norm", "dense auto"}));
}

TEST_CASE("only a linear layer gets an adapter, which replaces the one it had") {
  CHECK(with_lora("linear 12", 4) == "linear 12 lora 4");
  CHECK(with_lora("linear auto lora 2", 4) == "linear auto lora 4");
  CHECK(with_lora("dense 12", 4) == "dense 12");
}

TEST_CASE("the accepted layers are listed with their arguments, by the data that they are for") {
  CHECK(layer_words() ==
        "conv FILTERS [SIDE] [stride N] [padding N] [groups N], dense UNITS, relu, max_pool "
        "[SIDE], mean_pool, group_norm [GROUPS], batch_norm, dropout SHARE, residual, end; for "
        "texts: embed WIDTH, tied WIDTH [positions N] [vocabulary N], attention HEADS, linear "
        "UNITS [lora RANK], layer_norm, gelu, silu, embed_text WIDTH or onnx; for graphs: "
        "graph_attention UNITS [HEADS], graph_pool, graph_vertices");
}
