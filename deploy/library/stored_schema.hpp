#pragma once

#include <map>
#include <string>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// Makes a training on a table continue with the typed schema and the cohort in these notes of a
/// model or a checkpoint, if they have one. Throws: invalid_swarm, for `flag`.
void adopt_schema(const std::map<std::string, std::string>& notes, const char* flag,
                  swarm_options& options, const run_wishes& wishes);

}  // namespace starling::deploy
