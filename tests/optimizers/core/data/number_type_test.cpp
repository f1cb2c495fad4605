#include "optimizers/core/data/number_type.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <cstdint>
#include <limits>

using namespace starling::optimizers;

namespace {

std::vector<float> read(const std::vector<unsigned char>& bytes, const number_type& type) {
  std::vector<float> out;
  append_numbers(bytes, type, out);
  return out;
}

float half(unsigned bits) {
  return read({static_cast<unsigned char>(bits), static_cast<unsigned char>(bits >> 8U)},
              {'f', 2})[0];
}

}  // namespace

TEST_CASE("number type: float16 is what IEEE 754 says") {
  CHECK(half(0x0000) == 0);
  CHECK(half(0x3C00) == 1);
  CHECK(half(0xC000) == -2);
  CHECK(half(0x3555) == 0.333251953125F);
  CHECK(half(0x7BFF) == 65504);
  CHECK(half(0x0400) == std::ldexp(1.0F, -14));  // the least normal one
  CHECK(half(0x03FF) == std::ldexp(1023.0F, -24));
  CHECK(half(0x0001) == std::ldexp(1.0F, -24));
  CHECK(std::signbit(half(0x8000)));
  CHECK(half(0x7C00) == std::numeric_limits<float>::infinity());
  CHECK(half(0xFC00) == -std::numeric_limits<float>::infinity());
  CHECK(std::isnan(half(0x7E00)));
}

TEST_CASE("number type: both byte orders, with and without a sign") {
  CHECK(read({0x01, 0x02, 0xFF, 0xFE}, {'i', 2, true}) == std::vector<float>{258, -2});
  CHECK(read({0x02, 0x01, 0xFE, 0xFF}, {'u', 2, false}) == std::vector<float>{258, 65534});
  CHECK(read({0x3F, 0x80, 0, 0}, {'f', 4, true}) == std::vector<float>{1});
  CHECK(read({0x40, 0x09, 0x21, 0xFB, 0x54, 0x44, 0x2D, 0x18}, {'f', 8, true}) ==
        std::vector<float>{3.14159274F});
  CHECK(read({0xFF, 1}, {'i', 1}) == std::vector<float>{-1, 1});
  CHECK(read({1, 0}, {'b', 1}) == std::vector<float>{1, 0});
}

TEST_CASE("number type: the names are NumPy's, and only types of numbers are known") {
  CHECK(to_string(number_type{'f', 2}) == "float16");
  CHECK(to_string(number_type{'i', 8}) == "int64");
  CHECK(to_string(number_type{'u', 1}) == "uint8");
  CHECK(to_string(number_type{'b', 1}) == "bool");
  CHECK(is_known({'f', 2}));
  for (const auto& type :
       {number_type{'f', 1}, {'f', 16}, {'i', 3}, {'i', 0}, {'c', 8}, {'b', 2}}) {
    CHECK_FALSE(is_known(type));
  }
}
