#pragma once

#include <string>

#include <ros_types.h>

#include "actors/edge/ros/ros_messages.hpp"

// What `to_wire` returns points into its argument.

namespace starling::deploy::dds {

namespace ros = actors::ros;

template <class Sample, const dds_topic_descriptor_t* Descriptor>
struct generated_type {
  using sample = Sample;
  static constexpr const dds_topic_descriptor_t* descriptor = Descriptor;
};

/// What idlc has generated for a message.
template <class Message>
struct wire_type;

template <>
struct wire_type<std::string>
    : generated_type<std_msgs_msg_dds__String_, &std_msgs_msg_dds__String__desc> {};
std::string from_wire(const std_msgs_msg_dds__String_& sample);
std_msgs_msg_dds__String_ to_wire(const std::string& message);

template <>
struct wire_type<ros::laser_scan>
    : generated_type<sensor_msgs_msg_dds__LaserScan_, &sensor_msgs_msg_dds__LaserScan__desc> {};
ros::laser_scan from_wire(const sensor_msgs_msg_dds__LaserScan_& sample);
sensor_msgs_msg_dds__LaserScan_ to_wire(const ros::laser_scan& message);

template <>
struct wire_type<ros::odometry>
    : generated_type<nav_msgs_msg_dds__Odometry_, &nav_msgs_msg_dds__Odometry__desc> {};
ros::odometry from_wire(const nav_msgs_msg_dds__Odometry_& sample);
nav_msgs_msg_dds__Odometry_ to_wire(const ros::odometry& message);

template <>
struct wire_type<ros::goal_pose> : generated_type<geometry_msgs_msg_dds__PoseStamped_,
                                                  &geometry_msgs_msg_dds__PoseStamped__desc> {};
ros::goal_pose from_wire(const geometry_msgs_msg_dds__PoseStamped_& sample);
geometry_msgs_msg_dds__PoseStamped_ to_wire(const ros::goal_pose& message);

template <>
struct wire_type<ros::velocity>
    : generated_type<geometry_msgs_msg_dds__Twist_, &geometry_msgs_msg_dds__Twist__desc> {};
ros::velocity from_wire(const geometry_msgs_msg_dds__Twist_& sample);
geometry_msgs_msg_dds__Twist_ to_wire(const ros::velocity& message);

template <>
struct wire_type<ros::stamped_velocity>
    : generated_type<geometry_msgs_msg_dds__TwistStamped_,
                     &geometry_msgs_msg_dds__TwistStamped__desc> {};
geometry_msgs_msg_dds__TwistStamped_ to_wire(const ros::stamped_velocity& message);

template <>
struct wire_type<ros::frame_links>
    : generated_type<tf2_msgs_msg_dds__TFMessage_, &tf2_msgs_msg_dds__TFMessage__desc> {};
ros::frame_links from_wire(const tf2_msgs_msg_dds__TFMessage_& sample);

}  // namespace starling::deploy::dds
