#include "optimizers/core/kernels/products/float_tile.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/kernels/products/blocked_product.hpp"
#include "tests/aggregation/kernels/every_instruction_set.hpp"
#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers;
using namespace starling::optimizers::kernels;

TEST_CASE("the float32 tile of each instruction set multiplies both layouts") {
  starling::messages::random_source random(2);
  const product_shape s{13, 70, 23};
  const auto a = small_integers(s.rows * s.depth, random);
  const auto b = small_integers(s.depth * s.columns, random);
  for_every_instruction_set([&](const char* /*name*/) {
    const tile_kernel kernel = float_tile_kernel();
    CHECK(kernel.columns % word_group == 0);
    for (const bool transposed : {false, true}) {
      std::vector<float> c(s.rows * s.columns);
      const matrix_product what{s, a.data(), b.data(), c.data(), transposed};
      multiply_blocked(kernel, what, nullptr);
      CHECK(c == plain_product(what));
    }
  });
}
