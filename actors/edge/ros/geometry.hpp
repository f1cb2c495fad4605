#pragma once

#include <optional>

// Lengths are in metres. A robot's x axis points ahead, y to the left and z up.

namespace starling::actors::ros {

struct vector3 {
  double x = 0;
  double y = 0;
  double z = 0;
};

struct quaternion {
  double x = 0;
  double y = 0;
  double z = 0;
  double w = 1;
};

/// The pose of a child frame in its parent: it maps the child's coordinates to the parent's.
struct transform {
  vector3 translation{};
  quaternion rotation{};
};

/// Larger coordinates are rejected, so that no chain of transforms overflows.
inline constexpr double coordinate_max = 1e9;

bool is_valid(const vector3& position);
/// Returns it with a unit quaternion; nothing if its position is invalid, or if the quaternion's
/// length is not within 10 % of 1.
std::optional<transform> normalized(const transform& pose);

// These require unit quaternions.
vector3 operator*(const quaternion& rotation, const vector3& direction);
vector3 operator*(const transform& pose, const vector3& position);
transform operator*(const transform& outer, const transform& inner);
transform inverse(const transform& pose);

/// The direction of the x axis, counter-clockwise from above, in radians.
double yaw_of(const quaternion& rotation);
quaternion from_yaw(double yaw);

}  // namespace starling::actors::ros
