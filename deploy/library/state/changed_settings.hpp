#pragma once

#include <string>
#include <string_view>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/plan.hpp"

// The settings with which a stopped run may continue although they have changed.

namespace starling::deploy {

/// A checkpoint's note, and the run folder's file, with a line for each change so far.
inline constexpr const char* changes_note = "changes";
inline constexpr const char* changes_file = "changes.txt";
/// The `rounds.max` that the user had set.
inline constexpr const char* rounds_max_note = "rounds.max";

/// Keys that `changes_since` follows although the swarm's identity lacks them, with their values.
/// Each is a checkpoint's note of its own name.
actors::setting_map followed_settings(const swarm_options& options);

/// Whether no saved state depends on this key, although it is part of the swarm's identity.
bool is_adjustable(std::string_view key);

/// Whether `options` differ from the settings of `saved` in such a key.
bool has_adjustments(const swarm_options& options, const actors::checkpoint& saved);

/// A stated learning rate withdraws the default of `strategy.scale_decay`. This gives it back to a
/// run that began with it. Returns whether `options` have changed.
bool keep_scaled_decay(swarm_options& options, const actors::checkpoint& saved);

/// A line for each adjustable or followed key that has changed, such as
/// "after round 46: strategy.learning_rate from 0.1 to 0.05".
std::string changes_since(const swarm_options& options, const actors::checkpoint& saved);

}  // namespace starling::deploy
