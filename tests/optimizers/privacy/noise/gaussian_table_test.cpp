#include "optimizers/privacy/noise/gaussian_table.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <numbers>
#include <vector>

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("the alias table gives each integer the whole multiples of 2^-32 in its probability") {
  const auto& table = shared_gaussian_table();
  constexpr std::uint32_t symbols = gaussian_table::symbols;
  constexpr std::uint32_t capacity = 1U << 19U;
  std::vector<double> words(symbols);  // How many of the 2^32 words select each symbol.
  for (std::uint32_t own = 0; own < symbols; ++own) {
    const std::uint32_t threshold = table.columns[own] / symbols;
    const std::uint32_t alias = table.columns[own] % symbols;
    words[own] += threshold;
    words[alias] += capacity - threshold;
    if (threshold > 0) REQUIRE(table.symbol_of((threshold - 1) * symbols + own) == own);
    REQUIRE(table.symbol_of(threshold * symbols + own) == alias);
  }
  for (std::uint32_t symbol = 1; symbol < symbols; ++symbol) {
    const double x = (static_cast<double>(symbol) - gaussian_table::zero) / 400;
    const double density = std::exp(-x * x / 2) / (400 * std::sqrt(2 * std::numbers::pi));
    REQUIRE(words[symbol] == std::floor(density * 0x1p32));
  }
  CHECK(words[gaussian_table::escape] == 2374);
}

TEST_CASE("the remainders of the Gaussian table are right to 2^-384") {
  // From Python's decimal module with 200 digits. The unit of the last word is 2^-32 * 2^-352.
  const auto starts_with = [](std::size_t magnitude, const std::array<std::uint32_t, 12>& words) {
    const auto& remainder = shared_gaussian_table().remainders.at(magnitude);
    return std::equal(words.begin(), words.end(), remainder.begin());
  };
  CHECK(starts_with(0, {0x00000000, 0x1e483920, 0x21701cc3, 0x5c46d5e6, 0xe12b34e0, 0xc2c34c2d,
                        0x57854c3a, 0x6b86a627, 0x28132e82, 0xc5ee64a2, 0x60badac4, 0xe8c4c5b3}));
  CHECK(starts_with(400, {0x00000188, 0x5d1c0b22, 0xd02f29ae, 0xf9dd5438, 0xc88055c3, 0x10e2ad60,
                          0x9faee41e, 0x5b7c0f9e, 0x16bf13f3, 0x3b7a665b, 0xbd139f42, 0x64420725}));
  CHECK(
      starts_with(4500, {0x00000945, 0xffffffff, 0xfffffffe, 0x30e6b410, 0x4b4171d8, 0x597801ff,
                         0xe388d86f, 0x298680b7, 0x8d15f339, 0x5043b41b, 0xcb4245db, 0x84610801}));
  CHECK(starts_with(9600, {0x00000945, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U, ~0U}));
}
