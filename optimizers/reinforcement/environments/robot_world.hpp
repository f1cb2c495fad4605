#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/core/metrics/fleet_replay.hpp"
#include "optimizers/reinforcement_options.hpp"

/// Disc-shaped robots in a square arena. Lengths are in metres, and angles in radians,
/// counter-clockwise.
namespace starling::optimizers::robot {

inline constexpr double sensor_range = 1.5;  ///< From the robot's edge.
inline constexpr double goal_radius = 0.3;
inline constexpr double goal_distance_min = 3;  ///< When a goal is drawn.
inline constexpr std::size_t sectors = 12;
inline constexpr std::size_t observations = sectors + 3;
inline constexpr std::size_t actions = 9;

struct pose {
  point position;
  double heading = 0;
};
/// One step: the robot turns, and then advances.
struct motion {
  double advance = 0;
  double turn = 0;
};

/// Action 3 i + k advances by 0.1 i metres and turns by 0.4 (k − 1) radians.
motion motion_of(std::size_t action);

/// The sector of a direction relative to the heading. Sector k is centred on 30 k degrees.
std::size_t sector_of(double bearing);

/// For each sector, the distance from the robot's centre to the nearest surface, as a range
/// scanner measures it; infinite where there is none.
using sector_ranges = std::array<double, sectors>;

/// What a policy sees: for each sector 3 at contact, falling to 0 at `sensor_range`; then the
/// cosine and sine of the goal's bearing, and its distance divided by 8 m, at most 1.
std::array<float, observations> observe(const sector_ranges& ranges, const pose& self, point goal);

struct body {
  pose at;
  point goal;
  std::size_t steps = 0;  ///< Of this trip.
  double reward = 0;      ///< Of the last step.
  trip_state state = trip_state::under_way;
};

/// The most robots for which an arena with this side always has a free place.
std::size_t capacity(double arena);

/// The simulation. The arena spans from (0, 0) to (arena, arena).
class world {
 public:
  /// Requires an arena of at least 6 m, and at most `capacity` robots.
  world(const starling::environment::robots& options, std::uint64_t seed);

  [[nodiscard]] std::span<const body> robots() const { return robots_; }
  [[nodiscard]] sector_ranges scan(std::size_t index) const;
  /// The observations of the robots from `first` on, one after the other.
  [[nodiscard]] std::vector<float> observe_from(std::size_t first, std::size_t count) const;
  /// Moves all robots at once, each by its action.
  void step(std::span<const std::uint32_t> chosen);
  /// If its trip is over, gives a robot a new goal, and after a collision a new place.
  void begin_next_trip(std::size_t index);

 private:
  [[nodiscard]] bool has_clearance(std::size_t index, double gap) const;
  point draw_point();
  void place(std::size_t index);

  starling::environment::robots options_;
  messages::random_source random_;
  std::vector<body> robots_;
};

}  // namespace starling::optimizers::robot
