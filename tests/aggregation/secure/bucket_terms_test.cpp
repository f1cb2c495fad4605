#include "aggregation/secure/bucket_terms.hpp"

#include <cstdint>

#include <doctest/doctest.h>

using namespace starling::aggregation;

TEST_CASE("bucket terms are secure exactly if t <= s, 2t > s + c and t - c >= 2") {
  for (std::size_t s = 0; s <= 14; ++s) {
    for (std::size_t t = 0; t <= 15; ++t) {
      for (std::size_t c = 0; c <= 15; ++c) {
        const bool expected = t <= s && 2 * t > s + c && t >= c + 2;
        REQUIRE(is_secure({s, t, c}) == expected);
        REQUIRE(terms_problem({s, t, c}).has_value() != expected);
      }
    }
  }
  CHECK(is_secure({}));
  CHECK(is_secure({256, 256, 254}));
  CHECK_FALSE(is_secure({257, 257, 0}));
  CHECK_FALSE(is_secure({4, 3, SIZE_MAX}));
}

TEST_CASE("insecure bucket terms are explained with the numbers that would work") {
  CHECK(terms_problem({10, 6, 2}) ==
        "a bucket of 10 in which 2 may collude needs a threshold of 7 to 10, not 6 "
        "(2 * threshold > size + colluders, and threshold - colluders >= 2)");
  CHECK(terms_problem({3, 2, 1}).value_or("").starts_with(
      "a bucket of 3 in which 1 may collude needs a threshold of 3, not 2"));
  CHECK(terms_problem({3, 3, 2}) ==
        "a bucket of 3 cannot hide an update if 2 of its members may collude; allow at most 1, or "
        "use buckets of at least 4");
  CHECK(terms_problem({1, 1, 0}) == "a bucket must have from 2 to 256 members, not 1");
}
