#include "deploy/report/model_summary.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/product_path.hpp"
#include "optimizers/core/layers/layer.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/networks/build_network.hpp"

using namespace starling;

TEST_CASE("a summary has each layer's shape, parameters and operations") {
  const std::vector<std::size_t> shape{28, 28};
  const auto built =
      optimizers::build_network(std::vector<std::string>{"conv 32", "dense auto"}, shape, 784, 10,
                                optimizers::loss_kind::cross_entropy);
  REQUIRE(built);
  const auto text = deploy::summary_of(**built);
  CHECK(text.find("conv 32 3×3  28 × 28 × 32  320         452 k") != text.npos);
  CHECK(text.find("dense 10     10            250,890     502 k") != text.npos);
  CHECK(text.find("together                   251,210     953 k") != text.npos);
}

TEST_CASE("of other models it has the blocks") {
  const optimizers::mlp one({3, 2}, model::activation::relu, optimizers::loss_kind::cross_entropy);
  const auto text = deploy::summary_of(one);
  CHECK(text.find("layers.0.weight  2 × 3  6") != text.npos);
  CHECK(text.find("together                8") != text.npos);
}

TEST_CASE("the summary of a network in bf16 says how it multiplies") {
  using optimizers::kernels::product_path;
  const auto summary = [](optimizers::activation_storage how) {
    const std::vector<std::size_t> shape{1, 4, 1};
    const std::vector<std::string> stack{"embed 8", "linear auto"};
    return deploy::summary_of(
        *optimizers::build_network(stack, shape, 4, 10, optimizers::loss_kind::cross_entropy, {how})
             .value());
  };
  constexpr auto bf16 = optimizers::kernels::half_format::bf16;
  CHECK(summary({}).find("bf16") == std::string::npos);
  CHECK(summary({.halves = bf16}).find("lacks AVX-512 BF16") != std::string::npos);
  CHECK(summary({.halves = bf16, .products = product_path::bf16_native})
            .find("multiply in bfloat16 (AVX-512 BF16)") != std::string::npos);
}
