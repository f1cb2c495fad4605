#pragma once

#include <bitset>
#include <string>

#include "actors/edge/ros/ros_messages.hpp"
#include "messages/types/result.hpp"
#include "optimizers/reinforcement/environments/robot_world.hpp"

namespace starling::actors::ros {

namespace robot = optimizers::robot;

inline constexpr std::size_t beams_max = 65'536;

struct scan_options {
  double robot_radius = robot::radius;  ///< Metres.
  bool invalid_is_free = false;         ///< The scanner reports "no echo" as NaN or 0.
};

struct scan_sectors {
  /// What a robot of the training radius would measure with the same gap to each obstacle.
  robot::sector_ranges ranges{};
  std::bitset<robot::sectors> measured{};  ///< The sectors into which a valid beam points.
  std::size_t valid_beams = 0;
  bool has_contact = false;
};

/// Reduces a scan to the nearest obstacle in each sector around the robot's centre. `mount` is the
/// scanner's pose in the robot's frame.
///
/// A reading of -inf is a contact, and +inf or `range_max` is free space. NaN, 0 and other
/// readings outside the scan's limits are invalid (REP 117).
///
/// Errors: a sentence if the scan's size, angles or limits are invalid, or the scanner is tilted.
messages::result<scan_sectors, std::string> to_sectors(const laser_scan& scan,
                                                       const transform& mount,
                                                       const scan_options& options);

}  // namespace starling::actors::ros
