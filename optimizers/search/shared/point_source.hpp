#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "optimizers/ask_and_tell.hpp"
#include "optimizers/population.hpp"

namespace starling::optimizers {

class recording_objective;

/// Any population, as a source of single points whose values may come in any order.
///
/// One that is no `ask_and_tell` has its generation run until it needs a value, and run again from
/// its saved state once that is known.
class point_source {
 public:
  using factory = std::function<std::unique_ptr<population>(population_task)>;
  struct asked {
    std::size_t slot;
    std::span<const double> point;  ///< Valid until the next call.
  };

  /// `task.what` is replaced by an objective over `space`.
  /// Throws: std::invalid_argument if the population cannot be used in this way; so may the others.
  point_source(const factory& make, population_task task, const search_space& space,
               bool is_asynchronous);

  /// None: it needs values first.
  std::optional<asked> ask();
  /// Returns whether that has completed a generation.
  bool tell(std::size_t slot, double value);

 private:
  /// Returns whether the generation had all the values that it needs.
  bool replay_generation();

  std::shared_ptr<recording_objective> objective_;
  std::unique_ptr<population> population_;
  std::unique_ptr<ask_and_tell> adapter_;  ///< For a particle swarm.
  ask_and_tell* asking_;                   ///< Null: it is replayed, from `saved_`.
  std::vector<std::byte> saved_;
  bool is_asynchronous_;
  point_batch batch_{};
  std::size_t next_ = 0;  ///< Of the batch, or the first particle that has had no point.
  std::size_t missing_ = 0;
  std::deque<std::size_t> idle_;  ///< Particles.
};

}  // namespace starling::optimizers
