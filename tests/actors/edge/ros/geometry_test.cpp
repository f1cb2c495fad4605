#include "actors/edge/ros/geometry.hpp"

#include <cmath>
#include <numbers>

#include <doctest/doctest.h>

using namespace starling::actors::ros;

TEST_CASE("a ROS transform rotates and then translates, and its inverse undoes that") {
  const transform pose{{1, 2, 3}, from_yaw(std::numbers::pi / 2)};
  const vector3 moved = pose * vector3{1, 0, 0};
  CHECK(moved.x == doctest::Approx(1));
  CHECK(moved.y == doctest::Approx(3));
  const transform cyclic{{}, {0.5, 0.5, 0.5, 0.5}};  // x to y, y to z, z to x
  const vector3 both = (pose * cyclic) * vector3{4, 5, 6};
  CHECK(std::hypot(both.x + 3, both.y - 8, both.z - 8) == doctest::Approx(0));
  const vector3 back = inverse(pose * cyclic) * both;
  CHECK(std::hypot(back.x - 4, back.y - 5, back.z - 6) == doctest::Approx(0));
  CHECK(yaw_of(from_yaw(-2.5)) == doctest::Approx(-2.5));
}

TEST_CASE("a rounded quaternion is normalised, and an unset or infinite pose is rejected") {
  CHECK(normalized({{}, {0, 0, 0.7, 0.7}}).value().rotation.w == doctest::Approx(std::sqrt(0.5)));
  CHECK_FALSE(normalized({{}, {0, 0, 0, 0}}));
  CHECK_FALSE(normalized({{}, {0, 0, NAN, 1}}));
  CHECK_FALSE(normalized({{0, NAN, 0}, {}}));
  CHECK_FALSE(normalized({{1e300, 0, 0}, {}}));
}
