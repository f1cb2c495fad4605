#pragma once

#include <string>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// A checkpoint's note, with the hash of the model that its run began with.
inline constexpr const char* starting_model_note = "starting model";

/// Returns the hash of the saved model that the run is told to start from; empty without one.
///
/// Throws: invalid_swarm, for the folder of a failed run, and for another model than that of
///         `swarm.starting_model`.
std::string check_starting_model(const swarm_options& options, const actors::plug_ins& own,
                                 const run_wishes& wishes);

/// Returns the hash of the model that the run began with, which is `named` unless it resumes, and
/// puts that into its checkpoints.
///
/// Throws: invalid_swarm, if a new run lacks the model of `swarm.starting_model`.
std::string record_starting_model(std::string named, const actors::plug_ins& own,
                                  actors::plan& run);

}  // namespace starling::deploy
