#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "actors/edge/ros/geometry.hpp"

// The fields of ROS 2 messages that the bridge uses. Their values are not yet validated.

namespace starling::actors::ros {

inline constexpr std::size_t frame_name_max = 255;  ///< Bytes.

struct message_header {
  std::chrono::nanoseconds stamp{};  ///< By the sender's clock; 0 if it sets none.
  std::string frame{};
};

/// sensor_msgs/LaserScan. Beam i points at `angle_min + i * angle_increment` radians.
struct laser_scan {
  message_header header{};
  float angle_min = 0;
  float angle_increment = 0;
  float range_min = 0;
  float range_max = 0;
  std::vector<float> ranges{};
};

/// nav_msgs/Odometry: the pose of the robot's frame in the header's.
struct odometry {
  message_header header{};
  std::string robot_frame{};
  transform pose{};
};

/// geometry_msgs/PoseStamped. A policy has no input for the orientation.
struct goal_pose {
  message_header header{};
  vector3 position{};
};

/// geometry_msgs/TransformStamped.
struct frame_link {
  std::string parent{};
  std::string child{};
  transform pose{};
};

/// tf2_msgs/TFMessage.
struct frame_links {
  std::vector<frame_link> links{};
  bool is_static = false;  ///< From /tf_static, whose transforms do not expire.
};

/// geometry_msgs/Twist.
struct velocity {
  double linear = 0;   ///< Ahead, in m/s.
  double angular = 0;  ///< Counter-clockwise, in rad/s.

  bool operator==(const velocity&) const = default;
};

/// geometry_msgs/TwistStamped.
struct stamped_velocity {
  message_header header{};
  velocity twist{};
};

}  // namespace starling::actors::ros
