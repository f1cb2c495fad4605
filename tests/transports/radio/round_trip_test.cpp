#include "transports/radio/round_trip.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;
using namespace std::chrono_literals;

TEST_CASE("the timeout of a poll is the mean delay plus four deviations") {
  round_trip delay;
  CHECK(delay.timeout() == 0s);
  delay.polled({1, 0}, 1s);
  delay.received({1, 0, 7, 2}, 1800ms);
  CHECK(delay.timeout() == 800ms + 4 * 400ms);
  delay.polled({1, 1}, 2s);
  delay.received({1, 1, 7, 2}, 3600ms);
  CHECK(delay.timeout() == 900ms + 4 * 500ms);
  delay.polled({2, 0}, 4s);
  delay.received({2, 0, 7, 2}, 1h);
  CHECK(delay.timeout() == 1min);
}

TEST_CASE("a late answer is measured once, from the poll that asked for it") {
  round_trip delay;
  delay.polled({1, 0}, 0ms);
  delay.polled({1, 1}, 90ms);
  delay.received({1, 0, 0, 0}, 91ms);  // reports missing symbols
  delay.received({2, 0, 7, 2}, 92ms);  // of another block
  delay.received({1, 0, 7, 2}, 100ms);
  delay.received({1, 0, 7, 2}, 900ms);
  CHECK(delay.timeout() == 300ms);
}
