#include "actors/edge/ros/scan_sectors.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

namespace starling::actors::ros {

namespace {

constexpr int tilt_degrees_max = 20;

std::string scan_error(const laser_scan& scan, const transform& mount) {
  if (scan.ranges.empty() || scan.ranges.size() > beams_max) {
    return "the scan has " + std::to_string(scan.ranges.size()) + " ranges (accepted: 1 to " +
           std::to_string(beams_max) + ")";
  }
  // Some scanners overlap their first beams. Far more than a turn means degrees.
  const double sweep = std::abs(scan.angle_increment) * static_cast<double>(scan.ranges.size() - 1);
  const bool has_angles = std::isfinite(scan.angle_min) && sweep <= 4 * std::numbers::pi &&
                          (sweep > 0 || scan.ranges.size() == 1);
  if (!has_angles) return "the scan's angles must be distinct radians within two turns";
  const bool has_limits = scan.range_min >= 0 && scan.range_min < scan.range_max;
  if (!has_limits) return "the scan needs 0 <= range_min < range_max";
  const vector3 axis = mount.rotation * vector3{.z = 1};
  if (std::abs(axis.z) < std::cos(tilt_degrees_max * std::numbers::pi / 180)) {
    return "the scanner is tilted by more than " + std::to_string(tilt_degrees_max) + " degrees";
  }
  return {};
}

std::size_t sector_towards(const vector3& position) {
  return robot::sector_of(std::atan2(position.y, position.x));
}

}  // namespace

messages::result<scan_sectors, std::string> to_sectors(const laser_scan& scan,
                                                       const transform& mount,
                                                       const scan_options& options) {
  if (const auto error = scan_error(scan, mount); !error.empty()) return messages::failure{error};
  scan_sectors sectors;
  sectors.ranges.fill(std::numeric_limits<double>::infinity());
  for (std::size_t i = 0; i < scan.ranges.size(); ++i) {
    const double range = scan.ranges[i];
    const double angle = scan.angle_min + static_cast<double>(i) * scan.angle_increment;
    const vector3 beam{std::cos(angle), std::sin(angle)};
    const std::size_t beam_sector = sector_towards(mount.rotation * beam);
    const bool is_contact = std::isinf(range) && range < 0;
    const bool is_reading =
        range > 0 && range >= scan.range_min && (range <= scan.range_max || std::isinf(range));
    if (is_contact || is_reading || options.invalid_is_free) {
      sectors.measured.set(beam_sector);
      ++sectors.valid_beams;
    }
    sectors.has_contact |= is_contact;
    if (is_contact) sectors.ranges[beam_sector] = 0;
    if (!is_reading || range >= scan.range_max) continue;
    const vector3 hit = mount * vector3{range * beam.x, range * beam.y};
    const double gap = std::hypot(hit.x, hit.y) - options.robot_radius;
    double& nearest = sectors.ranges[sector_towards(hit)];
    nearest = std::min(nearest, robot::radius + gap);
  }
  return sectors;
}

}  // namespace starling::actors::ros
