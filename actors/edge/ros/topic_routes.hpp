#pragma once

#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"

namespace starling::actors::ros {

inline constexpr std::size_t topic_name_max = 200;  ///< Bytes, with the namespace.

/// Returns the absolute name: "scan" in the namespace "robot1" is "/robot1/scan".
///
/// Errors: a sentence if that is not a valid ROS name.
messages::result<std::string, std::string> resolve_topic(const std::string& name,
                                                         const std::string& name_space);

struct topic_route {
  std::string ros_topic;  ///< Absolute.
  std::string starling_topic;

  bool operator==(const topic_route&) const = default;
};

struct topic_routes {
  std::vector<topic_route> from_ros;
  std::vector<topic_route> to_ros;
};

/// Each route is written ROS_TOPIC=STARLING_TOPIC.
///
/// Errors: a sentence for an invalid name, a repeated route, or a ROS topic in both directions,
///         whose messages two bridges would pass around for ever.
messages::result<topic_routes, std::string> parse_routes(std::span<const std::string> from_ros,
                                                         std::span<const std::string> to_ros,
                                                         const std::string& name_space);

/// Whether both a std_msgs/String and a publication can hold it: at most 1 MiB of UTF-8, no NUL.
bool is_forwardable(std::string_view text);

}  // namespace starling::actors::ros
