#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "actors/core/plan/handles_actor.hpp"

// A snapshot is all of a run on virtual time between two steps of the scheduler: the state of each
// actor, the messages in their mailboxes in the order in which they will be handled, and the timers
// and delayed messages. See docs/decisions/0013-snapshots-on-virtual-time.md.

namespace starling::actors {

/// Goes up by one whenever any `saved_fields` changes. A snapshot of another layout is not used.
inline constexpr std::uint64_t snapshot_layout = 1;

/// What a snapshot begins with, in every layout.
struct snapshot_head {
  std::uint64_t layout = snapshot_layout;
  std::uint64_t rounds_max = 0;  ///< Of the run that took it.
  std::uint64_t begun = 0;       ///< The latest round that any member had begun.
};

/// Nothing if there are too few bytes.
[[nodiscard]] std::optional<snapshot_head> head_of_snapshot(std::span<const std::byte> snapshot);

/// The model that the run began with, which `--start-from` may have given it; empty: unknown.
[[nodiscard]] messages::tensor initial_model_of_snapshot(std::span<const std::byte> snapshot);

/// The latest round that any member of the run has begun.
[[nodiscard]] std::uint64_t latest_round_begun(const plan& run);

/// The actors of one run on virtual time, whose links are direct or emulated.
struct virtual_swarm {
  caf::actor_system* system;
  std::shared_ptr<const wiring> wires;
  supervisor_handle supervisor;
};

/// Nothing while the swarm is still starting: try again after the next step.
/// Throws: what a strategy throws when it saves.
[[nodiscard]] std::optional<std::vector<std::byte>> take_snapshot(const virtual_swarm& swarm);

/// Puts the snapshot of `from` into a swarm whose members are spawned and have not begun.
/// Throws: invalid_swarm where it does not fit; the swarm is of no use then.
void restore_snapshot(const virtual_swarm& swarm, const checkpoint& from);

}  // namespace starling::actors
