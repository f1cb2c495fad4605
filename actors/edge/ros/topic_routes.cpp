#include "actors/edge/ros/topic_routes.hpp"

#include <algorithm>

#include "actors/network/peer/interface/peer_limits.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "optimizers/core/data/text_encoding.hpp"

namespace starling::actors::ros {

namespace {

bool is_ros_name(std::string_view absolute) {
  char previous = '/';
  for (const char next : absolute.substr(1)) {
    const bool may_begin =
        (next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z') || next == '_';
    const bool may_follow = (next >= '0' && next <= '9') || next == '/';
    if (!may_begin && (!may_follow || previous == '/')) return false;
    previous = next;
  }
  return previous != '/' && absolute.size() <= topic_name_max;
}

messages::result<std::vector<topic_route>, std::string> parse_direction(
    std::span<const std::string> texts, const std::string& name_space) {
  std::vector<topic_route> routes;
  for (const std::string& text : texts) {
    const auto equals = text.find('=');
    if (equals == std::string::npos || !is_peer_name(text.substr(equals + 1))) {
      return messages::failure{"'" + text +
                               "' is not ROS_TOPIC=TOPIC with a Starling topic of 1 to " +
                               std::to_string(peer_name_max) + " bytes"};
    }
    const auto topic = resolve_topic(text.substr(0, equals), name_space);
    if (!topic) return messages::failure{topic.error()};
    const topic_route route{*topic, text.substr(equals + 1)};
    if (std::ranges::count(routes, route) > 0)
      return messages::failure{"'" + text + "' is repeated"};
    routes.push_back(route);
  }
  return routes;
}

}  // namespace

messages::result<std::string, std::string> resolve_topic(const std::string& name,
                                                         const std::string& name_space) {
  std::string prefix = name_space.starts_with('/') ? name_space : "/" + name_space;
  if (!prefix.ends_with('/')) prefix += '/';
  std::string absolute = name.starts_with('/') ? name : prefix + name;
  if (is_ros_name(absolute)) return absolute;
  return messages::failure{"'" + absolute + "' is not a ROS topic (accepted: up to " +
                           std::to_string(topic_name_max) +
                           " letters, digits, '_' and '/'; each part begins with a letter or '_')"};
}

messages::result<topic_routes, std::string> parse_routes(std::span<const std::string> from_ros,
                                                         std::span<const std::string> to_ros,
                                                         const std::string& name_space) {
  const auto read = parse_direction(from_ros, name_space);
  if (!read) return messages::failure{read.error()};
  const auto written = parse_direction(to_ros, name_space);
  if (!written) return messages::failure{written.error()};
  for (const topic_route& route : *read) {
    if (std::ranges::count(*written, route.ros_topic, &topic_route::ros_topic) > 0) {
      return messages::failure{route.ros_topic +
                               " would loop: use a different ROS topic for each direction"};
    }
  }
  return topic_routes{*read, *written};
}

bool is_forwardable(std::string_view text) {
  return text.size() <= peer_message_max && text.find('\0') == std::string_view::npos &&
         optimizers::find_foreign_byte(text) == std::string_view::npos;
}

}  // namespace starling::actors::ros
