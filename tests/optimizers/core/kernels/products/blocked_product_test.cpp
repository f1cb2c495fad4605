#include "optimizers/core/kernels/products/blocked_product.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/products/bf16_tile.hpp"
#include "optimizers/core/kernels/products/float_tile.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers;
using namespace starling::optimizers::kernels;

namespace {

std::vector<tile_kernel> bf16_kernels() {
  std::vector<tile_kernel> all{portable_bf16_kernel()};
  if (const auto native = native_bf16_kernel()) all.push_back(*native);
  return all;
}

}  // namespace

TEST_CASE("a blocked product is exact on integers, at every edge and in every form") {
  auto all = bf16_kernels();
  all.push_back(float_tile_kernel());
  starling::messages::random_source random(3);
  // Below, at and beyond the sizes of a tile, a panel and a block; depths are odd and even.
  const std::vector<product_shape> shapes{{1, 1, 1},     {1, 70, 2},    {5, 7, 3},    {6, 64, 8},
                                          {7, 65, 9},    {48, 16, 256}, {49, 9, 257}, {97, 3, 511},
                                          {12, 256, 17}, {3, 257, 4},   {13, 530, 5}, {2, 5, 512},
                                          {8, 17, 513},  {2, 2, 1'031}, {50, 257, 19}};
  for (const product_shape& s : shapes) {
    const auto a = small_integers(s.rows * s.depth, random);
    const auto b = small_integers(s.depth * s.columns, random);
    const auto bias = small_integers(s.columns, random);
    const auto before = small_integers(s.rows * s.columns, random);
    for (unsigned form = 0; form < 12; ++form) {
      CAPTURE(s.rows);
      CAPTURE(s.columns);
      CAPTURE(form);
      auto c = before;
      const matrix_product what{
          s, a.data(), b.data(), c.data(), form % 2 == 1, form / 2 % 2 == 1, form / 4 == 1};
      const float* const start = form / 4 == 2 ? bias.data() : nullptr;
      const auto expected = plain_product(what, start);
      for (const tile_kernel& kernel : all) {
        std::ranges::copy(before, c.begin());
        multiply_blocked(kernel, what, start);
        CHECK(c == expected);
      }
    }
  }
}

TEST_CASE("in float32 a blocked product has the bits of an unpacked one") {
  starling::messages::random_source random(4);
  const product_shape s{61, 275, 300};
  const auto a = normal_numbers(s.rows * s.depth, random);
  const auto b = normal_numbers(s.depth * s.columns, random);
  const auto bias = normal_numbers(s.columns, random);
  std::vector<float> blocked(s.rows * s.columns), unpacked(blocked.size());
  multiply_blocked(float_tile_kernel(), {s, a.data(), b.data(), blocked.data()}, bias.data());
  multiply_matrix({a.data(), s.rows, s.depth, s.depth}, b.data(), s.columns, bias.data(),
                  unpacked.data());
  CHECK(blocked == unpacked);
  multiply_blocked(float_tile_kernel(), {s, a.data(), b.data(), blocked.data(), true, false, true},
                   nullptr);
  add_matrix_gradient({a.data(), s.depth, s.rows, s.rows}, b.data(), s.columns, unpacked.data());
  CHECK(blocked == unpacked);
}

TEST_CASE("in bfloat16 the factors are rounded to the nearest, and the sums are not") {
  starling::messages::random_source random(5);
  const product_shape s{13, 70, 601};
  const auto a = normal_numbers(s.rows * s.depth, random);
  const auto b = normal_numbers(s.depth * s.columns, random);
  auto rounded_a = a, rounded_b = b;
  round_to_halves(half_format::bf16, rounded_a);
  round_to_halves(half_format::bf16, rounded_b);
  std::vector<float> c(s.rows * s.columns);
  for (const tile_kernel& kernel : bf16_kernels()) {
    for (unsigned form = 0; form < 4; ++form) {
      const bool left = form % 2 == 1, right = form / 2 == 1;
      multiply_blocked(kernel, {s, a.data(), b.data(), c.data(), left, right}, nullptr);
      const auto expected =
          plain_product({s, rounded_a.data(), rounded_b.data(), nullptr, left, right});
      float off = 0;
      for (std::size_t i = 0; i < c.size(); ++i) off = std::max(off, std::abs(c[i] - expected[i]));
      // 601 roundings of sums below 128, at most 2^-18 each. Unrounded factors are off by 0.1.
      CHECK(off < 0.0025F);
    }
  }
}

TEST_CASE("a product does not see what an earlier one has left in the panels") {
  auto all = bf16_kernels();
  all.push_back(float_tile_kernel());
  const std::vector<float> bad(std::size_t{64} * 64, std::numeric_limits<float>::quiet_NaN());
  const std::vector<float> ones(9, 1);
  for (const tile_kernel& kernel : all) {
    for (unsigned form = 0; form < 4; ++form) {
      const bool left = form % 2 == 1, right = form / 2 == 1;
      std::vector<float> c(bad.size());
      multiply_blocked(kernel, {{64, 64, 64}, bad.data(), bad.data(), c.data(), left, right},
                       nullptr);
      CHECK(std::isnan(c.back()));
      c.resize(9);
      multiply_blocked(kernel, {{3, 3, 3}, ones.data(), ones.data(), c.data(), left, right},
                       nullptr);
      CHECK(c == std::vector<float>(9, 3));
    }
  }
}
