#include "actors/edge/ros/controller.hpp"

#include <cmath>
#include <fstream>
#include <numbers>

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "tests/support/places.hpp"

using namespace starling::actors::ros;
using namespace std::chrono_literals;
using starling::messages::time_point;

namespace {

/// A robot at the origin, in free space, with a goal 4 m ahead.
struct rig {
  explicit rig(const controller_options& options = {})
      : core(
            [this](const observation& input) {
              seen = input;
              return action;
            },
            options) {
    step(goal_pose{{.frame = "odom"}, {4, 0}});
  }

  std::optional<velocity> step(const controller::event& input) {
    const auto effects = core.step(input, now);
    for (const auto& line : effects.log) log += line + '\n';
    return effects.command ? std::optional(effects.command->twist) : std::nullopt;
  }
  /// Feeds odometry and a scan, 100 ms later.
  velocity cycle() {
    now += 100ms;
    pose.header.stamp += 100ms;
    scan.header.stamp += 100ms;
    step(pose);
    return step(scan).value();
  }
  [[nodiscard]] bool logged(const char* text) const { return log.find(text) != std::string::npos; }

  std::optional<std::size_t> action = 7;
  observation seen{};
  std::string log;
  time_point now{1h};
  odometry pose{{.frame = "odom"}, "base"};
  laser_scan scan{{.frame = "base"}, 0, 0.1F, 0.1F, 10, std::vector<float>(63, INFINITY)};
  controller core;
};

constexpr velocity zero{};
constexpr velocity ahead{.linear = 0.2};

/// The policy of tests/integration/robots/bridge.py.
std::optional<std::size_t> steering_policy(const observation& seen) {
  const double left = seen[13] - 0.4 * (seen[0] + seen[1] - seen[11]);
  const std::size_t straight = seen[12] - 0.25 * seen[0] > 0.3 ? 7 : 1;
  if (std::abs(left) < 0.15 * seen[12]) return straight;
  return left > 0 ? straight + 1 : straight - 1;
}

controller::event recorded_event(const nlohmann::json& line) {
  const message_header header{std::chrono::nanoseconds(line.at("stamp")), line.at("frame")};
  if (line.at("topic") == "scan") {
    laser_scan scan{header, line.at("angle_min"), line.at("angle_increment"), line.at("range_min"),
                    line.at("range_max")};
    for (const auto& range : line.at("ranges"))
      scan.ranges.push_back(std::stof(range.get<std::string>()));
    return scan;
  }
  const std::vector<double> p = line.at("pose");
  const transform pose{{p[0], p[1], p[2]}, {p[3], p[4], p[5], p[6]}};
  if (line.at("topic") == "odom") return odometry{header, line.at("child"), pose};
  return goal_pose{header, pose.translation};
}

}  // namespace

TEST_CASE("the controller answers a recorded ROS 2 trip with the recorded commands") {
  // tests/integration/robots/README.md says how it was recorded.
  std::ifstream file(support::source_folder() / "tests/actors/edge/ros/recorded_trip.jsonl");
  controller core(steering_policy, {});
  controller::effects last;
  std::size_t commands = 0;
  for (std::string text; std::getline(file, text);) {
    const auto line = nlohmann::json::parse(text);
    if (line.at("topic") == "cmd_vel") {
      CHECK(last.command.value().twist == velocity{line.at("linear"), line.at("angular")});
      ++commands;
    } else {
      last =
          core.step(recorded_event(line), time_point(std::chrono::nanoseconds(line.at("stamp"))));
    }
  }
  CHECK(commands > 15);
  CHECK(last.log == std::vector<std::string>{"stopped: arrived"});
}

TEST_CASE("the controller scales each action to the robot's speed") {
  rig robot({.speed = 0.5});
  std::size_t action = 0;
  for (const double linear : {0.0, 0.25, 0.5}) {
    for (const double angular : {-1.0, 0.0, 1.0}) {
      robot.action = action++;
      CHECK(robot.cycle() == velocity{linear, angular});
    }
  }
  CHECK(robot.log == "driving\n");
  const auto header = robot.core.stop_command(robot.now + 5ms).header;
  CHECK(header.stamp.count() == 905'000'000);
  CHECK(header.frame == "base");
}

TEST_CASE("the controller keeps a turn on the spot after two reversals, until the robot advances") {
  rig robot({.speed = 0.5});
  std::vector<double> turns;
  for (const std::size_t action : {0U, 2U, 0U, 2U, 2U, 5U, 2U, 0U, 2U, 0U}) {
    robot.action = action;
    turns.push_back(robot.cycle().angular);
  }
  CHECK(turns == std::vector<double>{-1, 1, -1, -1, -1, 1, 1, -1, 1, 1});
  robot.action.reset();
  CHECK(robot.cycle() == zero);
  robot.action = 0;
  CHECK(robot.cycle().angular == -1);
}

TEST_CASE("the controller stops exactly one timeout after either sensor falls silent or freezes") {
  for (const bool scans_continue : {false, true}) {
    rig robot;
    REQUIRE(robot.cycle() == ahead);
    const time_point deadline = robot.now + 500ms;
    robot.now += 499ms;
    (scans_continue ? robot.scan.header : robot.pose.header).stamp += 499ms;
    robot.step(robot.pose);
    robot.step(robot.scan);
    CHECK_FALSE(robot.step(deadline_passed{}));
    CHECK((robot.core.next_deadline() == deadline));
    for (const time_point due : {deadline, deadline + 500ms}) {
      robot.now = due;
      CHECK(robot.step(deadline_passed{}) == zero);
    }
    CHECK(robot.logged(scans_continue ? "no odometry within" : "no scan within"));
    CHECK(robot.cycle() == ahead);
  }
}

TEST_CASE("the controller stops for each invalid input, and gives the reason") {
  const auto check_stops = [](const char* reason, const std::function<void(rig&)>& damage) {
    rig robot;
    REQUIRE(robot.cycle() == ahead);
    damage(robot);
    CHECK(robot.cycle() == zero);
    CHECK_MESSAGE(robot.logged(reason), robot.log);
  };
  check_stops("no valid reading ahead", [](rig& r) { r.scan.ranges.assign(63, NAN); });
  check_stops("no valid reading ahead", [](rig& r) { r.scan.ranges.assign(63, 11); });
  check_stops("contact", [](rig& r) { r.scan.ranges[30] = -INFINITY; });
  check_stops("a quarter", [](rig& r) {
    r.scan.ranges.assign(63, NAN);
    r.scan.ranges[0] = 5;
  });
  check_stops("has 0 ranges", [](rig& r) { r.scan.ranges.clear(); });
  check_stops("scan's frame 'laser'", [](rig& r) { r.scan.header.frame = "laser"; });
  check_stops("stamps", [](rig& r) { r.pose.header.stamp += 1s; });
  check_stops("unit quaternion", [](rig& r) { r.pose.pose.rotation.w = 0; });
  check_stops("odometry's 'other'", [](rig& r) { r.pose.header.frame = "other"; });
  check_stops("goal's frame ''", [](rig& r) { r.step(goal_pose{{}, {4, 0}}); });
  check_stops("goal's position", [](rig& r) { r.step(goal_pose{{.frame = "odom"}, {NAN, 0}}); });
  check_stops("model's output", [](rig& r) { r.action.reset(); });
}

TEST_CASE("the controller commands zero until it has a scan, odometry and a goal") {
  rig robot;
  robot.core = controller(steering_policy, {});
  CHECK(robot.step(deadline_passed{}) == zero);
  CHECK(robot.step(robot.scan) == zero);
  CHECK(robot.cycle() == zero);
  CHECK(
      robot.log ==
      "stopped: waiting for a scan\nstopped: waiting for odometry\nstopped: waiting for a goal\n");
}

TEST_CASE("a goal on a map needs a current transform, and follows its corrections") {
  rig robot;
  robot.step(goal_pose{{.frame = "map"}, {4, 0}});
  CHECK(robot.cycle() == zero);
  for (const double x : {0.0, 2.0}) {
    robot.step(frame_links{{{"map", "odom", {{x, 0}, from_yaw(std::numbers::pi / 2)}}}});
    CHECK(robot.cycle() == ahead);
    CHECK(robot.seen[13] == doctest::Approx(-1));  // to the right
    CHECK(robot.seen[14] == doctest::Approx((4 - x) / 8));
  }
  robot.now += 2s;
  CHECK(robot.cycle() == zero);
}

TEST_CASE("a goal in the robot's frame stays in place, and an arrival is final") {
  rig robot;
  robot.pose.pose = {{1, 1}, from_yaw(std::numbers::pi / 2)};
  robot.step(goal_pose{{.frame = "base"}, {2, 0}});
  CHECK(robot.cycle() == ahead);
  robot.pose.pose.translation.y = 2.8;
  CHECK(robot.cycle() == zero);
  robot.pose.pose.translation.y = 5;
  CHECK(robot.cycle() == zero);
  CHECK(robot.log == "driving\nstopped: arrived\n");
}

TEST_CASE("the controller warns once of a partial field of view") {
  rig robot;
  robot.scan.ranges.resize(16);
  CHECK(robot.cycle() == ahead);
  CHECK(robot.cycle() == ahead);
  CHECK(robot.log ==
        "warning: the scan covers 4 of 12 sectors; the others count as free\ndriving\n");
}
