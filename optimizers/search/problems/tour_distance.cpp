#include "optimizers/search/problems/tour_distance.hpp"

#include <algorithm>
#include <cmath>

namespace starling::optimizers {
namespace {

std::int32_t nearest(double x) {
  return static_cast<std::int32_t>(std::floor(x + 0.5));
}

/// DDD.MM in radians.
double radians(double angle) {
  constexpr double pi = 3.141592;  // TSPLIB's own.
  const double degrees = std::trunc(angle);
  const double minutes = angle - degrees;
  return pi * (degrees + 5.0 * minutes / 3.0) / 180.0;
}

std::int32_t geographic(place a, place b) {
  constexpr double earth_radius_km = 6378.388;
  const double latitude_a = radians(a.x);
  const double latitude_b = radians(b.x);
  const double q1 = std::cos(radians(a.y) - radians(b.y));
  const double q2 = std::cos(latitude_a - latitude_b);
  const double q3 = std::cos(latitude_a + latitude_b);
  const double cosine = 0.5 * ((1.0 + q1) * q2 - (1.0 - q1) * q3);
  return static_cast<std::int32_t>(earth_radius_km * std::acos(std::clamp(cosine, -1.0, 1.0)) +
                                   1.0);
}

/// Degrees that the slowest of three motors turns, in hundredths; the first may go either way
/// round.
std::int32_t crystallographic(place way, place speed) {
  const double turn = std::min(way.x, std::abs(way.x - turn_max));
  return nearest(100.0 * std::max({turn / speed.x, way.y / speed.y, way.z / speed.z}));
}

}  // namespace

std::int32_t tour_distance(distance_rule rule, place a, place b) {
  const double dx = std::abs(a.x - b.x);
  const double dy = std::abs(a.y - b.y);
  const double dz = std::abs(a.z - b.z);
  const double squares = dx * dx + dy * dy + dz * dz;
  switch (rule) {
    case distance_rule::euclidean:
      return nearest(std::sqrt(squares));
    case distance_rule::ceiling:
      return static_cast<std::int32_t>(std::ceil(std::sqrt(squares)));
    case distance_rule::geographic:
      return geographic(a, b);
    case distance_rule::pseudo_euclidean: {
      const double length = std::sqrt(squares / 10.0);
      const std::int32_t rounded = nearest(length);
      return rounded < length ? rounded + 1 : rounded;
    }
    case distance_rule::manhattan:
      return nearest(dx + dy + dz);
    case distance_rule::maximum:
      return std::max({nearest(dx), nearest(dy), nearest(dz)});
    case distance_rule::crystal:
      return crystallographic({dx, dy, dz}, {1, 1, 1});
    case distance_rule::fast_crystal:
      return crystallographic({dx, dy, dz}, {1.25, 1.5, 1.15});
    case distance_rule::listed:
      break;
  }
  return 0;
}

}  // namespace starling::optimizers
