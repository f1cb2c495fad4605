#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Checks a swarm's description for a `network`, which neither trains nor aggregates. Returns a
/// warning that names the settings without effect, if there are any.
///
/// Throws: invalid_swarm for a protection that would not apply, and for hosts that the first one
/// does not reach directly.
std::vector<std::string> check_network_settings(const swarm_options& options, bool on_hosts);

}  // namespace starling::deploy
