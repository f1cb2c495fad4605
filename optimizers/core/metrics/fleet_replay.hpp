#pragma once

#include <cstddef>
#include <vector>

namespace starling::optimizers {

namespace robot {

inline constexpr double radius = 0.2;

struct point {
  double x = 0;
  double y = 0;
};

enum class trip_state : unsigned char { under_way, arrived, collided, timed_out };

}  // namespace robot

struct recorded_trip {
  std::size_t first_step = 0;
  std::vector<robot::point> path;  ///< Where it began, and then the position after each step.
  robot::trip_state outcome = robot::trip_state::under_way;
};

/// The same start under the first policy of a run and under its last.
struct fleet_replay {
  static constexpr std::size_t steps = 100;

  double arena = 0;
  std::vector<recorded_trip> before;
  std::vector<recorded_trip> after;
};

}  // namespace starling::optimizers
