#pragma once

#include "actors/core/plan/plan.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::actors {

/// Where reader 3 has read the data, records that and the schema for checkpoints and the result.
void note_schema(plan& run, const optimizers::data_split& data);

/// Records the run's table reader, if its data are a table.
void note_reader(const plan& run, checkpoint& into);

/// The reader of the run that wrote it. Unspecified for a program up to release 0.4.0.
/// Throws: invalid_swarm for an unknown reader.
reader_version saved_reader(const checkpoint& from, bool is_program);

}  // namespace starling::actors
