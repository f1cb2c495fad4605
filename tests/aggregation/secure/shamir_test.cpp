#include "aggregation/secure/shamir.hpp"

#include <algorithm>

#include <doctest/doctest.h>

using namespace starling::aggregation;

TEST_CASE("any t Shamir shares give the secret, and fewer give another value") {
  for (std::size_t threshold = 1; threshold <= 5; ++threshold) {
    const shamir_polynomial polynomial({}, threshold);
    for (unsigned subset = 1; subset < 64; ++subset) {
      std::vector<std::uint32_t> holders;
      std::vector<shamir_scalar> shares;
      for (std::uint32_t i = 0; i < 6; ++i) {
        if ((subset >> i & 1U) == 0) continue;
        holders.push_back(51 * i);
        shares.push_back(polynomial.share(holders.back()));
      }
      const auto secret = shamir_interpolation(holders).secret(shares);
      REQUIRE(std::ranges::equal(secret.bytes(), polynomial.secret().bytes()) ==
              (holders.size() >= threshold));
    }
  }
}

TEST_CASE("interpolating the shares of 5 + 3x + 2x^2 gives 5") {
  const std::vector<std::uint32_t> holders{0, 1, 3};
  std::vector<shamir_scalar> shares(3);
  shares[0].mutate()[0] = std::byte{10};
  shares[1].mutate()[0] = std::byte{19};
  shares[2].mutate()[0] = std::byte{49};
  shamir_scalar five;
  five.mutate()[0] = std::byte{5};
  const auto secret = shamir_interpolation(holders).secret(shares);
  CHECK(std::ranges::equal(secret.bytes(), five.bytes()));
}
