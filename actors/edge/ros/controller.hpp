#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "actors/edge/ros/frame_tree.hpp"
#include "actors/edge/ros/scan_sectors.hpp"

namespace starling::actors::ros {

using observation = std::array<float, robot::observations>;
/// Returns an action below `robot::actions`, or nothing if the model's output is not finite.
using policy = std::function<std::optional<std::size_t>(const observation&)>;

struct controller_options {
  /// Of the fastest action, in m/s. Turns scale with it, so paths keep their shape.
  double speed = 0.2;
  /// The age at which a scan or odometry is stale.
  messages::duration timeout = std::chrono::milliseconds(500);
  scan_options scan{};
};

struct deadline_passed {};

/// Turns sensor messages into velocities. It answers each new scan with one command, which is zero
/// unless the scan, the odometry and the goal are valid, current and in connected frames. Without
/// scans it repeats zero once per timeout.
class controller {
 public:
  using event = std::variant<laser_scan, odometry, goal_pose, frame_links, deadline_passed>;
  struct effects {
    std::optional<stamped_velocity> command{};
    std::vector<std::string> log{};  ///< Each change of status, and each warning once.
  };

  controller(policy choose, const controller_options& options);

  [[nodiscard]] effects step(const event& input, messages::time_point now);
  /// When the owner must next feed `deadline_passed`.
  [[nodiscard]] messages::time_point next_deadline() const;
  /// What the owner must send before it ends.
  [[nodiscard]] stamped_velocity stop_command(messages::time_point now) const;

 private:
  /// The latest message of a sensor.
  struct receipt {
    std::chrono::nanoseconds stamp;
    messages::time_point time;
  };

  struct turn_on_spot {
    double angular = 0;
    int reversals = 0;
  };

  void handle(const laser_scan& scan, messages::time_point now);
  void handle(const odometry& message, messages::time_point now);
  void handle(const goal_pose& goal, messages::time_point now);
  void handle(const frame_links& message, messages::time_point now);
  void handle(deadline_passed, messages::time_point now);

  /// Returns false for a repeated stamp, which a frozen driver sends.
  bool record(std::optional<receipt>& latest, const receipt& next, const std::string& sensor);
  /// Empty if both sensors can be used.
  [[nodiscard]] std::string sensor_error(messages::time_point now) const;
  /// Errors: the reason to stop.
  messages::result<velocity, std::string> decide(const laser_scan& scan, messages::time_point now);
  messages::result<robot::sector_ranges, std::string> measure(const laser_scan& scan,
                                                              messages::time_point now);
  /// In the odometry's frame.
  std::optional<vector3> locate_goal(messages::time_point now);

  /// A policy has no memory, so it can turn left and right on the spot forever. After two
  /// reversals the turn keeps its direction, until the robot advances or is stopped.
  velocity without_oscillation(velocity wanted);

  void stop(const std::string& reason, messages::time_point now);
  void command(const velocity& twist, const std::string& status, messages::time_point now);
  void warn(const std::string& text);

  policy choose_;
  controller_options options_;
  frame_tree frames_;
  std::optional<receipt> last_scan_;
  std::optional<receipt> last_odometry_;
  std::optional<odometry> odometry_;  ///< Nothing if the latest was invalid.
  std::optional<goal_pose> goal_;
  std::string why_no_goal_ = "waiting for a goal";
  turn_on_spot turn_{};
  messages::time_point last_command_{};
  std::string status_;
  std::set<std::string> warned_;
  effects pending_;
};

}  // namespace starling::actors::ros
