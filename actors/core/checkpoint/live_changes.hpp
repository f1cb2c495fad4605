#pragma once

#include <cstddef>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// The note that holds the nodes which a program has added or removed during the run.
inline constexpr const char* live_changes_note = "members";

/// The same swarm with more nodes; its simulated adversaries keep their numbers.
[[nodiscard]] swarm_options with_nodes(swarm_options options, std::size_t nodes);

/// Adds the note, if the run has had such changes.
void note_live_changes(const plan& run, checkpoint& into);

/// `options` with the changes that `from` notes. Throws: invalid_swarm where the note is damaged.
[[nodiscard]] swarm_options with_live_changes(swarm_options options, const checkpoint& from);

}  // namespace starling::actors
