#include "actors/edge/ros/simulated_robot.hpp"

#include <algorithm>
#include <cmath>

#include <doctest/doctest.h>

using namespace starling::actors::ros;

namespace {

/// Turns to the goal and drives straight at it.
velocity towards_goal(const simulated_robot& robot) {
  const vector3 goal = inverse(robot.pose().pose) * robot.goal().position;
  if (std::hypot(goal.x, goal.y) < 0.25) return {};
  const double bearing = std::atan2(goal.y, goal.x);
  return {std::abs(bearing) < 0.1 ? 1.0 : 0.0, 5 * bearing};
}

}  // namespace

TEST_CASE("a simulated robot that drives blindly arrives, unless there are obstacles") {
  for (const std::size_t obstacles : {std::size_t{0}, obstacles_max}) {
    simulated_robot robot({.obstacles = obstacles});
    while (robot.trips().total() < 30) robot.advance(towards_goal(robot));
    CHECK(robot.trips().arrivals > 0);
    CHECK(robot.trips().timeouts == 0);
    CHECK((robot.trips().collisions > 0) == (obstacles > 0));
  }
}

TEST_CASE("a simulated robot that stands still times out, but idle time does not count") {
  simulated_robot robot({});
  for (int i = 1; i < trip_duration_max / scan_period; ++i) {
    robot.idle();
    robot.advance({NAN, INFINITY});
  }
  CHECK(robot.trips().total() == 0);
  robot.advance({});
  CHECK(robot.trips().timeouts == 1);
}

TEST_CASE("a simulated robot's scan shows what it is about to hit") {
  simulated_robot robot({.obstacles = obstacles_max});
  while (robot.trips().total() < 10) {
    simulated_robot before = robot;
    robot.advance({.linear = 0.2});  // 2 cm
    if (robot.trips().collisions == before.trips().collisions) continue;
    const auto ranges = before.scan().ranges;
    const float ahead = *std::min_element(ranges.begin() + 90, ranges.begin() + 271);
    CHECK(ahead >= 0.2F);
    CHECK(ahead <= 0.221F);
  }
  CHECK(robot.trips().collisions == 10);
}
