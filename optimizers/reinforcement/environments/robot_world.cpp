#include "optimizers/reinforcement/environments/robot_world.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

namespace starling::optimizers::robot {

namespace {

constexpr double full_turn = 2 * std::numbers::pi;
constexpr double sector_width = full_turn / sectors;
constexpr double wall_margin = 0.5;  // of places and goals
constexpr double start_gap = 0.3;    // between a robot's edge and anything else, when it is placed
constexpr double reward_per_metre = 0.3;
constexpr double arrival_reward = 1;
constexpr double collision_reward = -5;

point operator-(point a, point b) {
  return {a.x - b.x, a.y - b.y};
}
double dot(point a, point b) {
  return a.x * b.x + a.y * b.y;
}
double length(point a) {
  return std::sqrt(dot(a, a));
}
point direction(double angle) {
  return {std::cos(angle), std::sin(angle)};
}

/// `offset` in the frame of a robot that faces along the unit vector `forward`.
point relative(point offset, point forward) {
  return {dot(offset, forward), forward.x * offset.y - forward.y * offset.x};
}

/// Edge k lies between sectors k − 1 and k.
const std::array<point, sectors>& sector_edges() {
  static const auto edges = [] {
    std::array<point, sectors> all;
    for (std::size_t k = 0; k < sectors; ++k) {
      all[k] = direction((static_cast<double>(k) - 0.5) * sector_width);
    }
    return all;
  }();
  return edges;
}

/// Adds a convex obstacle whose nearest point lies `nearest` away, `towards` some direction. In
/// every other sector its nearest point is on an edge. `range_along` takes `towards` in the frame
/// of an edge, and returns the range along that edge: infinite for a miss.
template <class Range>
void add_obstacle(sector_ranges& ranges, point towards, double nearest, Range range_along) {
  const auto& edges = sector_edges();
  const auto shorten = [&ranges](std::size_t sector, double range) {
    ranges[sector] = std::min(ranges[sector], range);
  };
  bool left_of_previous = relative(towards, edges.back()).y >= 0;
  for (std::size_t k = 0, previous = sectors - 1; k < sectors; previous = k++) {
    const point seen = relative(towards, edges[k]);
    if (left_of_previous && seen.y < 0) shorten(previous, nearest);
    left_of_previous = seen.y >= 0;
    if (seen.x <= 0) continue;
    const double range = range_along(seen);
    shorten(previous, range);
    shorten(k, range);
  }
}

}  // namespace

motion motion_of(std::size_t action) {
  const std::size_t speed = action / 3;
  return {0.1 * static_cast<double>(speed), 0.4 * (static_cast<double>(action % 3) - 1)};
}

std::size_t sector_of(double bearing) {
  const double nearest = std::floor(std::remainder(bearing, full_turn) / sector_width + 0.5);
  return static_cast<std::size_t>(nearest + sectors) % sectors;
}

std::array<float, observations> observe(const sector_ranges& ranges, const pose& self, point goal) {
  constexpr double at_contact = 3;
  constexpr double distance_unit = 8;
  std::array<float, observations> seen{};
  for (std::size_t k = 0; k < sectors; ++k) {
    const double closeness = 1 - (ranges[k] - radius) / sensor_range;
    seen[k] = static_cast<float>(at_contact * std::clamp(closeness, 0.0, 1.0));
  }
  const point offset = relative(goal - self.position, direction(self.heading));
  const double distance = length(offset);
  seen[sectors] = static_cast<float>(distance > 0 ? offset.x / distance : 1);
  seen[sectors + 1] = static_cast<float>(distance > 0 ? offset.y / distance : 0);
  seen[sectors + 2] = static_cast<float>(std::min(1.0, distance / distance_unit));
  return seen;
}

std::size_t capacity(double arena) {
  const double side = arena - 2 * wall_margin;
  const double blocked = 2 * radius + start_gap;
  return static_cast<std::size_t>(side * side / (std::numbers::pi * blocked * blocked));
}

world::world(const starling::environment::robots& options, std::uint64_t seed)
    : options_(options), random_(seed) {
  for (std::size_t i = 0; i < options.count; ++i) {
    robots_.emplace_back().state = trip_state::collided;
    begin_next_trip(i);
  }
}

sector_ranges world::scan(std::size_t index) const {
  constexpr double nothing = std::numeric_limits<double>::infinity();
  constexpr double reach = radius + sensor_range;
  const point self = robots_[index].at.position;
  const point forward = direction(robots_[index].at.heading);
  sector_ranges ranges;
  ranges.fill(nothing);
  const auto add_wall = [&](point normal, double distance) {
    if (distance >= reach) return;
    add_obstacle(ranges, relative(normal, forward), distance,
                 [distance](point seen) { return distance / seen.x; });
  };
  add_wall({-1, 0}, self.x);
  add_wall({0, -1}, self.y);
  add_wall({1, 0}, options_.arena - self.x);
  add_wall({0, 1}, options_.arena - self.y);
  for (std::size_t i = 0; i < robots_.size(); ++i) {
    const point offset = robots_[i].at.position - self;
    if (i == index || dot(offset, offset) >= (reach + radius) * (reach + radius)) continue;
    add_obstacle(ranges, relative(offset, forward), length(offset) - radius, [](point centre) {
      const double half_chord_squared = radius * radius - centre.y * centre.y;
      return half_chord_squared < 0 ? nothing : centre.x - std::sqrt(half_chord_squared);
    });
  }
  return ranges;
}

std::vector<float> world::observe_from(std::size_t first, std::size_t count) const {
  std::vector<float> all(count * observations);
  for (std::size_t i = 0; i < count; ++i) {
    const body& one = robots_[first + i];
    std::ranges::copy(observe(scan(first + i), one.at, one.goal), &all[i * observations]);
  }
  return all;
}

void world::step(std::span<const std::uint32_t> chosen) {
  for (std::size_t i = 0; i < robots_.size(); ++i) {
    body& one = robots_[i];
    const motion move = motion_of(chosen[i]);
    const double before = length(one.goal - one.at.position);
    one.at.heading += move.turn;
    const point forward = direction(one.at.heading);
    one.at.position.x += move.advance * forward.x;
    one.at.position.y += move.advance * forward.y;
    one.reward = reward_per_metre * (before - length(one.goal - one.at.position));
    ++one.steps;
  }
  for (std::size_t i = 0; i < robots_.size(); ++i) {
    body& one = robots_[i];
    if (!has_clearance(i, 0)) {
      one.state = trip_state::collided;
      one.reward += collision_reward;
    } else if (length(one.goal - one.at.position) < goal_radius) {
      one.state = trip_state::arrived;
      one.reward += arrival_reward;
    } else if (one.steps >= options_.max_steps) {
      one.state = trip_state::timed_out;
    }
  }
}

void world::begin_next_trip(std::size_t index) {
  body& one = robots_[index];
  if (one.state == trip_state::under_way) return;
  if (one.state == trip_state::collided) place(index);
  do {
    one.goal = draw_point();
  } while (length(one.goal - one.at.position) < goal_distance_min);
  one.steps = 0;
  one.state = trip_state::under_way;
}

bool world::has_clearance(std::size_t index, double gap) const {
  const point self = robots_[index].at.position;
  const double wall = std::min({self.x, self.y, options_.arena - self.x, options_.arena - self.y});
  if (wall < radius + gap) return false;
  const double apart = 2 * radius + gap;
  for (std::size_t i = 0; i < robots_.size(); ++i) {
    const point offset = robots_[i].at.position - self;
    if (i != index && dot(offset, offset) < apart * apart) return false;
  }
  return true;
}

point world::draw_point() {
  return {random_.uniform(wall_margin, options_.arena - wall_margin),
          random_.uniform(wall_margin, options_.arena - wall_margin)};
}

void world::place(std::size_t index) {
  do {
    robots_[index].at = {draw_point(), random_.uniform(0, full_turn)};
  } while (!has_clearance(index, start_gap));
}

}  // namespace starling::optimizers::robot
