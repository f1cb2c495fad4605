#pragma once

#include <string>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

/// Whether hosts divide data among their nodes that each has to get by itself: from a path without
/// "{host}", or from its program.
bool assumes_one_copy(const swarm_options& o, const plug_ins& own);

/// A hash of the examples and of what they mean. It must not leave the process.
std::string digest_of_examples(const optimizers::data_split& examples);

/// Whether `data.path`, which cannot be loaded as the data of a whole swarm, would do as this
/// host's own: it may have a single class, for example. Reads the data.
bool can_be_own_data(const swarm_options& o, const host_options& here);

}  // namespace starling::actors
