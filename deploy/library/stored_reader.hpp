#pragma once

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/run_wishes.hpp"

// Readers 1 and 2 only continue what was stored: a checkpoint, or the model of `--start-from`.

namespace starling::deploy {

/// Whether the library's model of a table begins as that of `--start-from`.
bool continues_table_model(const swarm_options& options, const actors::plug_ins& own,
                           const run_wishes& wishes);

/// Throws: invalid_swarm where the reader matters and is unknown.
reader_version reader_of_start_model(const swarm_options& options, const run_wishes& wishes);

/// The options with the starting model's reader, if that is 1 or 2. The defaults depend on it.
swarm_options with_start_reader(swarm_options options, const actors::plug_ins& own,
                                const run_wishes& wishes);

/// As the run was if it began with such a model.
swarm_options with_earlier_reader(swarm_options options, swarm_use use);

/// For a run without a checkpoint. Throws: invalid_swarm if it is new, and names reader 1 or 2.
void reject_earlier_reader(const swarm_options& options, const run_wishes& wishes);

}  // namespace starling::deploy
