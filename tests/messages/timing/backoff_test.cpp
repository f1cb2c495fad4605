#include "messages/timing/backoff.hpp"

#include <doctest/doctest.h>

TEST_CASE("a back-off doubles up to its limit, after any number of failures") {
  using namespace std::chrono_literals;
  using starling::messages::backoff;
  CHECK(backoff(0, 100ms, 5s).count() == 100);
  CHECK(backoff(5, 100ms, 5s).count() == 3200);
  CHECK(backoff(6, 100ms, 5s).count() == 5000);
  CHECK(backoff(UINT64_MAX, 100ms, 5s).count() == 5000);
}
