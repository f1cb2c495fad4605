#include "actors/edge/ros/topic_routes.hpp"

#include <doctest/doctest.h>

using namespace starling::actors::ros;

TEST_CASE("a ROS namespace applies to relative topics, and invalid names are rejected") {
  CHECK(*resolve_topic("scan", "") == "/scan");
  CHECK(*resolve_topic("front/scan_2", "robot1") == "/robot1/front/scan_2");
  CHECK(*resolve_topic("scan", "/robot1/") == "/robot1/scan");
  CHECK(*resolve_topic("/tf", "robot1") == "/tf");
  for (const char* name : {"", "/", "a/", "a//b", "2d", "a b", "cmd-vel", "~/a", "é"}) {
    CHECK_FALSE(resolve_topic(name, ""));
  }
  CHECK_FALSE(resolve_topic(std::string(topic_name_max, 'a'), ""));
}

TEST_CASE("routes between ROS and Starling topics neither repeat nor loop") {
  using texts = std::vector<std::string>;
  const auto routes = parse_routes(texts{"out=a=b"}, texts{"/in=a=b"}, "r1").value();
  CHECK(routes.from_ros.at(0) == topic_route{"/r1/out", "a=b"});
  CHECK(routes.to_ros.at(0) == topic_route{"/in", "a=b"});
  CHECK_FALSE(parse_routes(texts{"x=a"}, texts{"/x=b"}, ""));
  CHECK_FALSE(parse_routes(texts{"x=a", "/x=a"}, {}, ""));
  for (const char* text : {"x", "x=", "=a"}) CHECK_FALSE(parse_routes({}, texts{text}, ""));
}

TEST_CASE("only UTF-8 without NUL, up to 1 MiB, is forwarded to or from ROS") {
  CHECK(is_forwardable(""));
  CHECK(is_forwardable("Tür"));
  CHECK(is_forwardable(std::string(1 << 20, 'a')));
  CHECK_FALSE(is_forwardable(std::string((1 << 20) + 1, 'a')));
  CHECK_FALSE(is_forwardable(std::string(1, '\0')));
  for (const char* text : {"\xff", "\xc3", "\xc0\x80", "\xed\xa0\x80"})
    CHECK_FALSE(is_forwardable(text));
}
