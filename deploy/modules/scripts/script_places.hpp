#pragma once

#include <optional>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// For each node of this process, in order: what its script is told when it starts. A host without
/// nodes gets one place with "has_node" false. See docs/protocols/scripts.md.
///
/// Throws: invalid_swarm.
std::vector<nlohmann::json> script_places(const swarm_options& options, const run_wishes& wishes);

/// The cores are divided among the processes that work at once, and never exceed OMP_NUM_THREADS.
std::size_t threads_of_script(std::size_t processes);

}  // namespace starling::deploy
