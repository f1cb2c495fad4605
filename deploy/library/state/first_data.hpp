#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// The same options with data read as the first release did: one dialect, every column a number,
/// nothing scaled or left out. A run that began then goes on with the same numbers.
swarm_options with_data_as_at_first(swarm_options options);

/// How an earlier version read the same data, which a run that it began must keep.
struct earlier_reading {
  swarm_options options;
  std::string remark;  ///< For the user; empty where there is nothing to act on.
};
/// What to try, in order, when a checkpoint does not have the identity of `options`.
std::vector<earlier_reading> earlier_readings(const swarm_options& options);

/// Whether the data are read in a way that checkpoints without a mark in their identity did not.
bool has_revised_reading(const swarm_options& options);

}  // namespace starling::deploy
