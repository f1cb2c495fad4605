#include "actors/edge/ros/frame_tree.hpp"

#include <numbers>

#include <doctest/doctest.h>

using namespace starling::actors::ros;
using starling::messages::time_point;

constexpr time_point never = time_point::max();

TEST_CASE("frames are connected through a common ancestor until a transform expires") {
  frame_tree tree;
  const time_point expiry{std::chrono::seconds(1)};
  tree.update({"map", "odom", {{1, 0}, from_yaw(std::numbers::pi / 2)}}, expiry);
  tree.update({"/map", "dock", {{1, 5}}}, never);
  tree.update({"odom", "beacon"}, never);
  const vector3 dock = tree.lookup("/odom", "dock", {}).value().translation;
  CHECK(dock.x == doctest::Approx(5));
  CHECK(dock.y == doctest::Approx(0));
  CHECK(tree.is_within("beacon", "map", {}));
  CHECK_FALSE(tree.is_within("map", "beacon", {}));
  CHECK_FALSE(tree.lookup("odom", "unknown", {}));
  CHECK_FALSE(tree.lookup("odom", "dock", expiry));
  CHECK(tree.lookup("odom", "beacon", expiry));
}

TEST_CASE("invalid transforms and cycles connect no frames") {
  frame_tree tree;
  CHECK(tree.update({"a", "b"}, never).empty());
  CHECK_FALSE(tree.update({"a", "b", {{}, {0, 0, 0, 0}}}, never).empty());
  CHECK_FALSE(tree.lookup("a", "b", {}));
  CHECK_FALSE(tree.update({"", "b"}, never).empty());
  CHECK_FALSE(tree.update({"a", std::string(frame_name_max + 1, 'b')}, never).empty());
  tree.update({"a", "b"}, never);
  tree.update({"b", "a"}, never);
  CHECK_FALSE(tree.lookup("a", "b", {}));
}

TEST_CASE("a full frame tree still updates the frames that it has") {
  frame_tree tree;
  for (std::size_t i = 0; i < frames_max; ++i) tree.update({"map", std::to_string(i)}, never);
  CHECK_FALSE(tree.update({"map", "new"}, never).empty());
  CHECK(tree.update({"map", "7"}, never).empty());
}
