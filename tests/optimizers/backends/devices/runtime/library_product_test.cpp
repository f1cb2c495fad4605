#include <doctest/doctest.h>

#include <bit>
#include <cmath>
#include <cstdint>
#include <vector>

#include "optimizers/backends/devices/runtime/launch_checks.hpp"
#include "tests/support/devices.hpp"

namespace {

using namespace starling::optimizers::devices;

/// Small integers, which every format holds and every order adds exactly.
std::vector<float> integers(std::size_t count, std::size_t step) {
  std::vector<float> values(count);
  for (std::size_t i = 0; i < count; ++i) values[i] = static_cast<float>(i * step % 17) - 8;
  return values;
}

memory upload_factor(device& on, const std::vector<float>& values, factor_format format) {
  if (format != factor_format::bfloat16) return support::upload_all(on, values);
  std::vector<std::uint16_t> halves;
  for (const float one : values)
    halves.push_back(static_cast<std::uint16_t>(std::bit_cast<std::uint32_t>(one) >> 16U));
  return support::upload_all(on, halves);
}

/// Fills in the addresses and strides. Each matrix begins one element into its allocation, and has
/// `padding` more elements in a row than it uses.
void check_product(device& on, library_product product, std::uint32_t padding) {
  product.a.stride = stored_a(product).columns + padding;
  product.b.stride = stored_b(product).columns + padding;
  product.c_stride = product.columns + padding;
  const std::size_t skipped = padding == 0 ? 0 : 1;
  const auto a = integers(skipped + (std::size_t{stored_a(product).rows} * product.a.stride), 3);
  const auto b = integers(skipped + (std::size_t{stored_b(product).rows} * product.b.stride), 5);
  auto c = integers(skipped + (std::size_t{product.rows} * product.c_stride), 7);
  auto expected = c;
  const auto at = [&](const product_factor& factor, std::size_t row, std::size_t column) {
    return skipped +
           (factor.is_transposed ? (column * factor.stride) + row : (row * factor.stride) + column);
  };
  for (std::size_t i = 0; i < product.rows; ++i) {
    for (std::size_t j = 0; j < product.columns; ++j) {
      float sum = 0;
      for (std::size_t k = 0; k < product.depth; ++k)
        sum += a[at(product.a, i, k)] * b[at(product.b, k, j)];
      const auto place = at({.stride = product.c_stride}, i, j);
      expected[place] = (product.alpha * sum) + (product.beta * c[place]);
      if (product.beta == 0) c[place] = NAN;
    }
  }
  const std::array held{upload_factor(on, a, product.format), upload_factor(on, b, product.format),
                        support::upload_all(on, c)};
  const std::size_t element = product.format == factor_format::bfloat16 ? 2 : 4;
  product.a.first = held[0]->first() + (skipped * element);
  product.b.first = held[1]->first() + (skipped * element);
  product.c = held[2]->first() + (skipped * sizeof(float));
  on.record({{.product = product}})->replay();
  CHECK(support::download_all<float>(on, held[2]->first(), c.size()) == expected);
}

}  // namespace

TEST_CASE("a library multiplies in each format, with strides and transposes" *
          doctest::test_suite("devices")) {
  using enum factor_format;
  for (const auto& on : support::devices()) {
    for (const auto format : {float32, tf32, bfloat16}) {
      for (unsigned variant = 0; variant < 16; ++variant) {
        INFO(on->facts().name, ", format ", static_cast<int>(format), ", variant ", variant);
        check_product(*on,
                      {.rows = 16,
                       .columns = 24,
                       .depth = 40,
                       .a = {.is_transposed = (variant & 1U) != 0},
                       .b = {.is_transposed = (variant & 2U) != 0},
                       .alpha = 0.5F,
                       .beta = (variant & 4U) != 0 ? 2.0F : 0.0F,
                       .format = format},
                      (variant & 8U) != 0 ? 3 : 0);
      }
    }
  }
}
