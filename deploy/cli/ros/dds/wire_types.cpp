#include "deploy/cli/ros/dds/wire_types.hpp"

#include <cstdint>
#include <span>

namespace starling::deploy::dds {

namespace {

/// The generated structs have no const members, but writing a sample does not change it.
char* wire_text(const std::string& text) {
  return const_cast<char*>(text.c_str());
}

ros::message_header header_of(const ros_wire_Header& header) {
  return {std::chrono::seconds(header.sec) + std::chrono::nanoseconds(header.nanosec),
          header.frame_id};
}

ros_wire_Header wire_header(const ros::message_header& header) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(header.stamp);
  return {static_cast<std::int32_t>(seconds.count()),
          static_cast<std::uint32_t>((header.stamp - seconds).count()), wire_text(header.frame)};
}

ros::transform transform_of(const ros_wire_Pose& pose) {
  const auto& [p, q] = pose;
  return {{p.x, p.y, p.z}, {q.x, q.y, q.z, q.w}};
}

ros_wire_Pose wire_pose(const ros::transform& pose) {
  const auto& [p, q] = pose;
  return {{p.x, p.y, p.z}, {q.x, q.y, q.z, q.w}};
}

}  // namespace

std::string from_wire(const std_msgs_msg_dds__String_& sample) {
  return sample.data;
}

std_msgs_msg_dds__String_ to_wire(const std::string& message) {
  return {wire_text(message)};
}

ros::laser_scan from_wire(const sensor_msgs_msg_dds__LaserScan_& sample) {
  const std::span ranges(sample.ranges._buffer, sample.ranges._length);
  return {.header = header_of(sample.head),
          .angle_min = sample.angle_min,
          .angle_increment = sample.angle_increment,
          .range_min = sample.range_min,
          .range_max = sample.range_max,
          .ranges = {ranges.begin(), ranges.end()}};
}

sensor_msgs_msg_dds__LaserScan_ to_wire(const ros::laser_scan& message) {
  const auto beams = static_cast<std::uint32_t>(message.ranges.size());
  sensor_msgs_msg_dds__LaserScan_ sample{};
  sample.head = wire_header(message.header);
  sample.angle_min = message.angle_min;
  sample.angle_max = message.angle_min + (static_cast<float>(beams) - 1) * message.angle_increment;
  sample.angle_increment = message.angle_increment;
  sample.range_min = message.range_min;
  sample.range_max = message.range_max;
  sample.ranges = {beams, beams, const_cast<float*>(message.ranges.data()), false};
  return sample;
}

ros::odometry from_wire(const nav_msgs_msg_dds__Odometry_& sample) {
  return {header_of(sample.head), sample.child_frame_id, transform_of(sample.pose)};
}

nav_msgs_msg_dds__Odometry_ to_wire(const ros::odometry& message) {
  nav_msgs_msg_dds__Odometry_ sample{};
  sample.head = wire_header(message.header);
  sample.child_frame_id = wire_text(message.robot_frame);
  sample.pose = wire_pose(message.pose);
  return sample;
}

ros::goal_pose from_wire(const geometry_msgs_msg_dds__PoseStamped_& sample) {
  return {header_of(sample.head), transform_of(sample.pose).translation};
}

geometry_msgs_msg_dds__PoseStamped_ to_wire(const ros::goal_pose& message) {
  return {wire_header(message.header), wire_pose({.translation = message.position})};
}

ros::velocity from_wire(const geometry_msgs_msg_dds__Twist_& sample) {
  return {sample.linear.x, sample.angular.z};
}

geometry_msgs_msg_dds__Twist_ to_wire(const ros::velocity& message) {
  return {{message.linear, 0, 0}, {0, 0, message.angular}};
}

geometry_msgs_msg_dds__TwistStamped_ to_wire(const ros::stamped_velocity& message) {
  return {wire_header(message.header), to_wire(message.twist)};
}

ros::frame_links from_wire(const tf2_msgs_msg_dds__TFMessage_& sample) {
  ros::frame_links message;
  for (const auto& link : std::span(sample.transforms._buffer, sample.transforms._length)) {
    message.links.push_back(
        {link.head.frame_id, link.child_frame_id, transform_of(link.transform)});
  }
  return message;
}

}  // namespace starling::deploy::dds
