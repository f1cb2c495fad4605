#include "actors/core/resources/search_memory.hpp"

#include <algorithm>
#include <cmath>
#include <variant>

namespace starling::actors {

namespace {

/// In float64 numbers, for a search space of d dimensions.
struct population_numbers {
  double d;

  /// `usual`: the number of particles where the options say 0.
  [[nodiscard]] double points(const strategy::population& work, double usual, double each) const {
    constexpr double beside_points = 8;  // a random source, values and indices
    const double particles = work.particles > 0 ? static_cast<double>(work.particles) : usual;
    return particles * (each * d + beside_points);
  }
  // Position, velocity and best position.
  double operator()(const strategy::pso& how) const { return points(how.work, 50, 3); }
  double operator()(const strategy::firefly& how) const { return points(how.work, 25, 2); }
  double operator()(const strategy::differential_evolution& how) const {
    return points(how.work, 30, 2);
  }
  // Half as many food sources as trials.
  double operator()(const strategy::bee_colony& how) const { return points(how.work, 20, 1.5); }
  double operator()(const strategy::grey_wolf& how) const { return points(how.work, 30, 1); }
  // The covariance and its axes.
  double operator()(const strategy::cma_es& how) const {
    return points(how.work, 4 + 3 * std::log(d), 2) + 2 * d * d;
  }
  // Trails, closeness and their product; a tour is 32-bit numbers.
  double operator()(const strategy::ant_colony& how) const {
    return points(how.work, d, 0.5) + 3 * d * d;
  }
};

}  // namespace

double search_bytes_per_node(const plan& run) {
  constexpr double exchanged_points = 6;
  const auto d = static_cast<double>(run.dimension);
  const auto how = strategy::as<strategy::swarm>(run.options.strategy).value_or(strategy::pso{});
  // A report has room for 16 positions, and the monitor copies those that it holds.
  const auto particles = std::visit([](const auto& one) { return one.work.particles; }, how);
  const double shown = particles == 0 ? 16 : std::min(16.0, static_cast<double>(particles));
  const double reported = run.options.nodes <= positions_nodes_max ? 16 + 3 * shown : 0;
  return sizeof(double) *
         (std::visit(population_numbers{d}, how) + (exchanged_points + reported) * d);
}

}  // namespace starling::actors
