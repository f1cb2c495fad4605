#include "optimizers/reinforcement/evaluation/fleet_evaluation.hpp"

namespace starling::optimizers {

policy_score evaluate_fleet(const policy& acting, std::span<const float> parameters,
                            const starling::environment::robots& fleet, std::uint64_t seed) {
  return evaluate_fleet(
      [&](std::span<const float> seen) { return acting.best_actions(parameters, seen); }, fleet,
      seed);
}

policy_score evaluate_fleet(const fleet_control& choose, const starling::environment::robots& fleet,
                            std::uint64_t seed) {
  robot::world world(fleet, seed);
  std::vector<double> earned(fleet.count);  // on each robot's current trip
  std::vector<double> trip_returns;
  double trips = 0;
  double returns = 0;
  double lengths = 0;
  double arrivals = 0;
  double collisions = 0;
  for (std::size_t step = 0; step < fleet.evaluation_steps; ++step) {
    world.step(choose(world.observe_from(0, fleet.count)));
    for (std::size_t i = 0; i < fleet.count; ++i) {
      const robot::body& one = world.robots()[i];
      earned[i] += one.reward;
      if (one.state == robot::trip_state::under_way) continue;
      ++trips;
      trip_returns.push_back(earned[i]);
      returns += std::exchange(earned[i], 0);
      lengths += static_cast<double>(one.steps);
      if (one.state == robot::trip_state::arrived) ++arrivals;
      if (one.state == robot::trip_state::collided) ++collisions;
      world.begin_next_trip(i);
    }
  }
  return {.mean_return = returns / trips,
          .episode_length = lengths / trips,
          .success_rate = arrivals / trips,
          .collision_rate = collisions / trips,
          .arrivals = arrivals,
          .standard_error = standard_error_of(trip_returns)};
}

std::vector<recorded_trip> record_fleet(const policy& acting, std::span<const float> parameters,
                                        const starling::environment::robots& fleet,
                                        std::uint64_t seed) {
  robot::world world(fleet, seed);
  std::vector<recorded_trip> trips;
  std::vector<std::size_t> current(fleet.count);  // each robot's place in `trips`
  for (std::size_t step = 0; step < fleet_replay::steps; ++step) {
    for (std::size_t i = 0; i < fleet.count; ++i) {
      world.begin_next_trip(i);
      if (world.robots()[i].steps > 0) continue;
      current[i] = trips.size();
      trips.push_back({step, {world.robots()[i].at.position}});
    }
    world.step(acting.best_actions(parameters, world.observe_from(0, fleet.count)));
    for (std::size_t i = 0; i < fleet.count; ++i) {
      trips[current[i]].path.push_back(world.robots()[i].at.position);
      trips[current[i]].outcome = world.robots()[i].state;
    }
  }
  return trips;
}

}  // namespace starling::optimizers
