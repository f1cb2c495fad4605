#pragma once

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// Records the run's table reader, if its data are a table.
void note_reader(const plan& run, checkpoint& into);

/// The reader of the run that wrote it. Unspecified for a program up to release 0.4.0.
/// Throws: invalid_swarm for an unknown reader.
reader_version saved_reader(const checkpoint& from, bool is_program);

}  // namespace starling::actors
