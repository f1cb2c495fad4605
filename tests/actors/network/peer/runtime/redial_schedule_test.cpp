#include "actors/network/peer/runtime/redial_schedule.hpp"

#include <doctest/doctest.h>

using starling::actors::redial_schedule;
using starling::messages::duration;
using starling::messages::time_point;
using namespace std::chrono_literals;

TEST_CASE("the next server is tried at once, and the pause doubles when all have failed") {
  redial_schedule schedule(3, 1);
  for (const duration full : {100ms, 200ms, 400ms, 800ms, 1600ms, 3200ms, 5000ms, 5000ms}) {
    for (const auto& [status, server] : {std::pair(502, 1U), std::pair(0, 2U)}) {
      const auto next = schedule.refused(status).value();
      CHECK(next.server == server);
      CHECK(next.pause == 0s);
    }
    const auto next = schedule.refused(503).value();
    CHECK(next.server == 0);
    CHECK((next.pause >= full / 2 && next.pause <= full));
  }
}

TEST_CASE("a server that rejects the peer is left out, and the last one ends the dialing") {
  redial_schedule schedule(3, 1);
  CHECK(schedule.refused(401).value().server == 1);
  CHECK(schedule.ended(true, {}).value().server == 2);
  const auto again = schedule.refused(429).value();
  CHECK(again.server == 2);
  CHECK(again.pause > 0s);
  CHECK_FALSE(schedule.refused(403));
}

TEST_CASE("404 is final only for a URL that has never worked") {
  CHECK_FALSE(redial_schedule(1, 1).refused(404));
  redial_schedule schedule(1, 1);
  schedule.joined({});
  CHECK(schedule.ended(false, {}));
  CHECK(schedule.refused(404));
  CHECK_FALSE(schedule.refused(401));
}

TEST_CASE("only a session that has lasted resets the pause") {
  redial_schedule schedule(1, 1);
  duration pause{};
  for (int i = 0; i < 8; ++i) {
    schedule.joined({});
    pause = schedule.ended(false, time_point(1s)).value().pause;
  }
  CHECK(pause >= redial_schedule::pause_max / 2.0);
  schedule.joined({});
  CHECK(schedule.ended(false, time_point(5s)).value().pause <= redial_schedule::pause_min);
}

TEST_CASE("after a lasting session the same server is tried first") {
  redial_schedule schedule(2, 1);
  CHECK(schedule.refused(0).value().server == 1);
  schedule.joined({});
  CHECK(schedule.ended(false, time_point(1h)).value().server == 1);
  CHECK(schedule.refused(0).value().server == 0);
}
