#pragma once

#include <cstddef>
#include <span>

#include "optimizers/objective.hpp"

namespace starling::optimizers {

/// Points that a population wants evaluated, and the places for their values.
struct point_batch {
  std::span<const double> points;  ///< Shape: n × d.
  std::span<double> values;        ///< Shape: n.
};

/// A population that leaves the evaluation of its points to its caller. One that derives only from
/// `population` works too, in synchronous searches.
///
/// A caller uses either `ask` and `tell` in turn, or `ask_particle` and `tell_particle`.
class ask_and_tell {
 public:
  virtual ~ask_and_tell() = default;

  /// The next points, at least one. Both spans are valid until `tell`.
  virtual point_batch ask() = 0;
  /// The batch has its values. Returns whether that has completed a generation.
  virtual bool tell() = 0;

  /// How many particles can wait for a value at the same time; 0: it only moves whole generations.
  [[nodiscard]] virtual std::size_t particles_max() const { return 0; }
  /// Moves particle `i` on what is known now, unless it has had no point yet, and returns where it
  /// is. The span is valid until the next call.
  virtual std::span<const double> ask_particle(std::size_t /*i*/, bool /*is_first*/) { return {}; }
  /// Returns true once for as many values as a generation has.
  virtual bool tell_particle(std::size_t /*i*/, double /*value*/) { return false; }
};

/// One generation, with direct calls of the objective.
template <class Population>
void advance_directly(Population& asking, const objective& what) {
  do {
    const point_batch batch = asking.ask();
    what.evaluate_all(batch.points, batch.values);
  } while (!asking.tell());
}

}  // namespace starling::optimizers
