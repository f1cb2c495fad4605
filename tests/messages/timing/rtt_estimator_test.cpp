#include "messages/timing/rtt_estimator.hpp"

#include <doctest/doctest.h>

TEST_CASE("the round-trip estimate weighs a sample by an eighth, and its deviation by a quarter") {
  using namespace std::chrono_literals;
  starling::messages::rtt_estimator<std::chrono::milliseconds> rtt;
  CHECK_FALSE(rtt.smoothed().has_value());
  rtt.sample(80ms);
  CHECK(rtt.smoothed()->count() == 80);
  CHECK(rtt.variation().count() == 40);
  rtt.sample(160ms);
  CHECK(rtt.smoothed()->count() == 90);
  CHECK(rtt.variation().count() == 50);
}
