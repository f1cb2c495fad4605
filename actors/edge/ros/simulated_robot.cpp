#include "actors/edge/ros/simulated_robot.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

namespace starling::actors::ros {

namespace {

constexpr double arena_side = starling::environment::robots{}.arena;
constexpr double placement_gap = 0.3;
constexpr velocity motor_limit{.linear = 2, .angular = 4};
constexpr std::size_t simulated_beams = 360;
constexpr auto simulated_fixed_frame = "odom";
constexpr auto simulated_robot_frame = "base_link";

double distance_between(robot::point a, robot::point b) {
  return std::hypot(a.x - b.x, a.y - b.y);
}

/// The length of a ray until it leaves the arena along one axis.
double range_to_wall(double position, double direction) {
  if (direction == 0) return std::numeric_limits<double>::infinity();
  return (direction > 0 ? arena_side - position : -position) / direction;
}

}  // namespace

simulated_robot::simulated_robot(const simulation_options& options) : options_(options) {
  begin_trip();
}

void simulated_robot::advance(const velocity& twist) {
  clock_ += scan_period;
  trip_duration_ += scan_period;
  if (std::isfinite(twist.linear) && std::isfinite(twist.angular)) {
    constexpr double period = std::chrono::duration<double>(scan_period).count();
    const double path = period * std::clamp(twist.linear, -motor_limit.linear, motor_limit.linear);
    const double turn =
        period * std::clamp(twist.angular, -motor_limit.angular, motor_limit.angular);
    pose_.position.x += path * std::cos(pose_.heading + turn / 2);
    pose_.position.y += path * std::sin(pose_.heading + turn / 2);
    pose_.heading += turn;
  }
  if (clearance(pose_.position) < 0) {
    ++trips_.collisions;
  } else if (twist == velocity{} && distance_between(pose_.position, goal_) < robot::goal_radius) {
    ++trips_.arrivals;
  } else if (trip_duration_ >= trip_duration_max) {
    ++trips_.timeouts;
  } else {
    return;
  }
  begin_trip();
}

laser_scan simulated_robot::scan() const {
  laser_scan message{.header = {clock_, simulated_robot_frame},
                     .angle_min = -std::numbers::pi_v<float>,
                     .angle_increment = 2 * std::numbers::pi_v<float> / simulated_beams,
                     .range_min = 0.1F,
                     .range_max = 3.5F};
  for (std::size_t i = 0; i < simulated_beams; ++i) {
    const double angle = message.angle_min + static_cast<double>(i) * message.angle_increment;
    const auto range = static_cast<float>(cast_ray(pose_.heading + angle));
    message.ranges.push_back(range < message.range_max ? range
                                                       : std::numeric_limits<float>::infinity());
  }
  return message;
}

odometry simulated_robot::pose() const {
  return {{clock_, simulated_fixed_frame},
          simulated_robot_frame,
          {{pose_.position.x, pose_.position.y}, from_yaw(pose_.heading)}};
}

goal_pose simulated_robot::goal() const {
  return {{clock_, simulated_fixed_frame}, {goal_.x, goal_.y}};
}

void simulated_robot::begin_trip() {
  messages::random_source random(messages::substream(options_.seed, "trip", trips_.total()));
  obstacles_.clear();
  while (obstacles_.size() < options_.obstacles) obstacles_.push_back(sample_free_point(random));
  do {
    pose_ = {sample_free_point(random), random.uniform(-std::numbers::pi, std::numbers::pi)};
    goal_ = sample_free_point(random);
  } while (distance_between(pose_.position, goal_) < robot::goal_distance_min);
  trip_duration_ = {};
}

robot::point simulated_robot::sample_free_point(messages::random_source& random) const {
  while (true) {
    const robot::point position{random.uniform(0, arena_side), random.uniform(0, arena_side)};
    if (clearance(position) >= placement_gap) return position;
  }
}

double simulated_robot::clearance(robot::point position) const {
  double nearest =
      std::min({position.x, position.y, arena_side - position.x, arena_side - position.y});
  for (const robot::point centre : obstacles_) {
    nearest = std::min(nearest, distance_between(position, centre) - robot::radius);
  }
  return nearest - robot::radius;
}

double simulated_robot::cast_ray(double angle) const {
  const robot::point from = pose_.position;
  const robot::point ray{std::cos(angle), std::sin(angle)};
  double range = std::min(range_to_wall(from.x, ray.x), range_to_wall(from.y, ray.y));
  for (const robot::point centre : obstacles_) {
    const double along = (centre.x - from.x) * ray.x + (centre.y - from.y) * ray.y;
    const double across = (centre.y - from.y) * ray.x - (centre.x - from.x) * ray.y;
    if (along <= 0 || std::abs(across) >= robot::radius) continue;
    range = std::min(range, along - std::sqrt(robot::radius * robot::radius - across * across));
  }
  return range;
}

}  // namespace starling::actors::ros
