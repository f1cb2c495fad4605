#include "actors/edge/ros/geometry.hpp"

#include <cmath>

namespace starling::actors::ros {

namespace {

quaternion hamilton_product(const quaternion& a, const quaternion& b) {
  return {
      a.w * b.x + a.x * b.w + a.y * b.z - a.z * b.y, a.w * b.y - a.x * b.z + a.y * b.w + a.z * b.x,
      a.w * b.z + a.x * b.y - a.y * b.x + a.z * b.w, a.w * b.w - a.x * b.x - a.y * b.y - a.z * b.z};
}

quaternion conjugate(const quaternion& q) {
  return {-q.x, -q.y, -q.z, q.w};
}

}  // namespace

bool is_valid(const vector3& position) {
  return std::abs(position.x) <= coordinate_max && std::abs(position.y) <= coordinate_max &&
         std::abs(position.z) <= coordinate_max;
}

std::optional<transform> normalized(const transform& pose) {
  const quaternion& q = pose.rotation;
  const double length = std::sqrt(q.x * q.x + q.y * q.y + q.z * q.z + q.w * q.w);
  const bool is_rotation = std::abs(length - 1) <= 0.1;
  if (!is_rotation || !is_valid(pose.translation)) return std::nullopt;
  return transform{pose.translation, {q.x / length, q.y / length, q.z / length, q.w / length}};
}

vector3 operator*(const quaternion& rotation, const vector3& direction) {
  const quaternion pure{direction.x, direction.y, direction.z, 0};
  const auto turned = hamilton_product(hamilton_product(rotation, pure), conjugate(rotation));
  return {turned.x, turned.y, turned.z};
}

vector3 operator*(const transform& pose, const vector3& position) {
  const vector3 turned = pose.rotation * position;
  const vector3& shift = pose.translation;
  return {turned.x + shift.x, turned.y + shift.y, turned.z + shift.z};
}

transform operator*(const transform& outer, const transform& inner) {
  return {outer * inner.translation, hamilton_product(outer.rotation, inner.rotation)};
}

transform inverse(const transform& pose) {
  const quaternion back = conjugate(pose.rotation);
  const vector3 shift = back * pose.translation;
  return {{-shift.x, -shift.y, -shift.z}, back};
}

double yaw_of(const quaternion& rotation) {
  const vector3 ahead = rotation * vector3{.x = 1};
  return std::atan2(ahead.y, ahead.x);
}

quaternion from_yaw(double yaw) {
  return {.z = std::sin(yaw / 2), .w = std::cos(yaw / 2)};
}

}  // namespace starling::actors::ros
