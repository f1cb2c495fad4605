#include "actors/network/host/wire/retry_delay.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace starling::actors;
using std::chrono::milliseconds;

TEST_CASE("each attempt waits twice as long, up to a bound and more up to a quarter") {
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    milliseconds whole = retry_first;
    for (std::uint64_t failed = 0; failed < 70; ++failed) {
      const auto delay = retry_delay(failed, seed);
      CHECK(delay >= whole);
      CHECK(4 * delay <= 5 * whole);
      whole = std::min<milliseconds>(2 * whole, retry_max);
    }
  }
}

TEST_CASE("hosts come back at different times, and the same ones at the same") {
  std::set<milliseconds> delays;
  for (std::uint64_t seed = 0; seed < 20; ++seed) delays.insert(retry_delay(3, seed));
  CHECK(delays.size() > 15);
  CHECK(retry_delay(3, 7) == retry_delay(3, 7));
}
