#include "optimizers/core/kernels/halves.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <vector>

#include "messages/compression/half.hpp"
#include "messages/types/random.hpp"

using namespace starling::optimizers::kernels;

TEST_CASE("fp16 in memory is fp16 on the wire") {
  starling::messages::random_source random(1);
  std::vector<float> x(10'001);
  for (float& v : x)
    v = static_cast<float>(random.uniform(-1, 1) * std::exp2(random.uniform(-28, 15)));
  std::vector<std::byte> wire(2 * x.size());
  std::vector<float> expected(x.size()), back(x.size()), packed(packed_size(x.size()));
  starling::messages::to_half(x, wire);
  starling::messages::from_half(wire, expected);
  pack_halves(half_format::fp16, x, packed.data());
  unpack_halves(half_format::fp16, packed.data(), back);
  CHECK(back == expected);
  round_to_halves(half_format::fp16, x);
  CHECK(x == expected);
}

TEST_CASE("too large an activation saturates, and too large a delta overflows") {
  std::vector<float> x{-70'000, NAN}, back(2);
  float packed = 0;
  pack_halves(half_format::fp16, x, &packed);
  unpack_halves(half_format::fp16, &packed, back);
  CHECK(back[0] == -65'504);
  CHECK(std::isnan(back[1]));
  round_to_halves(half_format::fp16, x);
  CHECK(x[0] == -INFINITY);
}

TEST_CASE("bf16 has eight significant bits, and ties go to the even") {
  std::vector<float> x{255, 257, 259, -257.5F, 0x1p100F};
  round_to_halves(half_format::bf16, x);
  CHECK(x == std::vector<float>{255, 256, 260, -258, 0x1p100F});
}
