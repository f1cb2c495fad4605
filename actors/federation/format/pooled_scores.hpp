#pragma once

#include "actors/federation/format/run_results.hpp"

namespace starling::actors::federation {

/// Adds what follows from the sites' counts: `evaluation`, figures, and warnings of what is
/// missing.
void pool_scores(const run_plan& plan, checked_results& into);

}  // namespace starling::actors::federation
