#pragma once

#include <cstddef>

#include "actors/core/resources/process_load.hpp"

namespace starling::actors {

/// How many vectors as long as an update a process holds at its peak.
struct model_copies {
  double models = 0;        ///< Adopted models, updates, and those that are under way.
  double server_state = 0;  ///< The moments of the server optimizer.
  double saved = 0;         ///< Of `models`, those that a checkpoint contains.
  /// A lower bound on what each node that trains adds to the initial model.
  double certain_per_trainer = 0;
};

/// `elements`: the length of an update.
model_copies model_copies_of(const plan& run, const process_load& load, std::size_t elements);

}  // namespace starling::actors
