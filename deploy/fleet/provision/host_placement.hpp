#pragma once

#include <string>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// Why the swarm's nodes and aggregators cannot be placed on `hosts.list`; empty if they can.
/// `key` is set if the fault is in another key.
std::string placement_error(const swarm_options& swarm, std::string* key = nullptr);

}  // namespace starling::deploy
