#pragma once

#include "optimizers/programs/analysis/types.hpp"

namespace starling::programs {

/// Replaces the nodes of an inlined program by one function for each place, which calls one
/// function for each stage: a run of pure nodes. Values at `anywhere` are computed by every part
/// that uses them. Throws: program_error.
void cut(program_file& file, const type_table& types, const place_table& places);

}  // namespace starling::programs
