#pragma once

#include "actors/core/plan/plan.hpp"

// The note "rules" of a checkpoint: see docs/reference/checkpoint.md.

namespace starling::actors {

/// Records `plan::revised_rules`, and the rules that a program has set during the run.
void note_rules(const plan& run, checkpoint& into);

/// Whether release 0.4.0 or a later one began the run.
[[nodiscard]] bool has_revised_rules(const checkpoint& from);

/// Makes centered clipping derive its radius, or not, as it did before the checkpoint. Returns a
/// warning if that changes `how`. `from` may be null.
[[nodiscard]] std::string restore_radius(aggregation_options& how, const checkpoint* from);

/// `from` is null in a new run. Throws: invalid_swarm where the note is damaged, or a rule is
/// unknown.
void restore_rules(plan& run, const checkpoint* from);

}  // namespace starling::actors
