#pragma once

#include <cstdint>
#include <vector>

#include "actors/edge/ros/ros_messages.hpp"
#include "messages/types/random.hpp"
#include "optimizers/reinforcement/environments/robot_world.hpp"

namespace starling::actors::ros {

namespace robot = optimizers::robot;

inline constexpr std::chrono::milliseconds scan_period{100};
inline constexpr std::chrono::seconds trip_duration_max{150};
/// With this many, the arena always has room for the robot and a goal.
inline constexpr std::size_t obstacles_max = 12;

struct simulation_options {
  std::size_t obstacles = 4;
  std::uint64_t seed = 1;
};

struct trip_counts {
  std::size_t arrivals = 0;
  std::size_t collisions = 0;
  std::size_t timeouts = 0;

  [[nodiscard]] std::size_t total() const { return arrivals + collisions + timeouts; }
};

/// A differential-drive robot with a 360-beam scanner, in a walled square with fixed obstacles of
/// its own size. Unlike a robot in training, it moves along arcs, and must stop at its goal.
///
/// The start, goal and obstacles of a trip depend only on the seed and the trip's number.
class simulated_robot {
 public:
  /// Requires at most `obstacles_max` obstacles.
  explicit simulated_robot(const simulation_options& options);

  /// Moves for one `scan_period`, at 2 m/s and 4 rad/s at most, and begins the next trip if this
  /// one ends. A velocity that is not finite does not move the robot.
  void advance(const velocity& twist);
  /// Lets one `scan_period` pass that does not count towards the trip.
  void idle() { clock_ += scan_period; }

  [[nodiscard]] laser_scan scan() const;
  [[nodiscard]] odometry pose() const;
  [[nodiscard]] goal_pose goal() const;
  [[nodiscard]] const trip_counts& trips() const { return trips_; }

 private:
  void begin_trip();
  robot::point sample_free_point(messages::random_source& random) const;
  /// The gap between a robot at this position and the nearest wall or obstacle.
  [[nodiscard]] double clearance(robot::point position) const;
  [[nodiscard]] double cast_ray(double angle) const;

  simulation_options options_;
  std::vector<robot::point> obstacles_;
  robot::pose pose_;
  robot::point goal_;
  std::chrono::nanoseconds clock_ = scan_period;  ///< Never 0, which means "no stamp".
  std::chrono::nanoseconds trip_duration_{};
  trip_counts trips_;
};

}  // namespace starling::actors::ros
