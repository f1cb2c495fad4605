#pragma once

#include <string>

#include "actors/core/identity/setting_lines.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// What decides the trajectory of a swarm, as a hash: what its configuration has beside the
/// defaults, less how long it runs, what it writes, how its hosts reach each other, and the folders
/// that its files are in. A key that a later release adds changes nothing.
std::string swarm_identity(const swarm_options& options);
/// The same, with the adjustable keys as the settings `then` have them.
std::string swarm_identity(const swarm_options& options, const actors::setting_map& then);

/// What checkpoints of version 1 have in its place: every effective value of the keys that there
/// were then, with absolute paths.
std::string first_swarm_identity(const swarm_options& options);

/// The settings behind `swarm_identity`, so that a resume can name what has changed.
actors::setting_map trajectory_settings(const swarm_options& options);

/// Those in which hosts must not differ: the protections, the rule, the model and the graph.
actors::setting_map binding_settings(const swarm_options& options);

}  // namespace starling::deploy
