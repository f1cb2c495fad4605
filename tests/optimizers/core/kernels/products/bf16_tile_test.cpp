#include "optimizers/core/kernels/products/bf16_tile.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/core/kernels/halves.hpp"
#include "tests/optimizers/core/kernels/products/product_oracle.hpp"

using namespace starling::optimizers::kernels;

namespace {

std::vector<float> words_of(const std::vector<float>& numbers) {
  std::vector<float> words(packed_size(numbers.size()));
  pack_halves(half_format::bf16, numbers, words.data());
  return words;
}

}  // namespace

TEST_CASE("a word of the bfloat16 tile is two terms of a sum") {
  const tile_kernel kernel = portable_bf16_kernel();
  std::vector<float> left(2 * word_group), right(2 * kernel.columns);
  left[2] = 2;  // the second row
  left[3] = 3;
  right[4] = 10;  // the third column
  right[5] = 100;
  const std::vector<float> start(kernel.columns, 0.5F);
  std::vector<float> result(tile_rows * kernel.columns), expected(result.size(), 0.5F);
  expected[kernel.columns + 2] = 320.5F;
  kernel.multiply({words_of(left).data(), left_by_depth, words_of(right).data(), 1, start.data(), 0,
                   result.data(), kernel.columns});
  CHECK(result == expected);
}

TEST_CASE("the processor's bfloat16 instruction agrees with the portable one" *
          doctest::skip(!native_bf16_kernel())) {
  const tile_kernel native = native_bf16_kernel().value_or(tile_kernel{});
  const tile_kernel portable = portable_bf16_kernel();
  REQUIRE(native.columns == portable.columns);
  starling::messages::random_source random(6);
  const auto left = words_of(normal_numbers(2 * word_group * panel_depth_max, random));
  const auto right = words_of(normal_numbers(2 * native.columns * panel_depth_max, random));
  const auto start = normal_numbers(tile_rows * native.columns, random);
  for (const std::size_t stride : {left_by_depth, panel_depth_max}) {
    std::vector<float> a(start.size()), b(start.size());
    tile t{left.data(),  stride,         right.data(), panel_depth_max,
           start.data(), native.columns, a.data(),     native.columns};
    native.multiply(t);
    t.result = b.data();
    portable.multiply(t);
    // Vendors may round within a pair differently: 512 roundings of at most 2^-18 on each side.
    for (std::size_t i = 0; i < a.size(); ++i) CHECK(std::abs(a[i] - b[i]) < 0.004F);
  }
}
