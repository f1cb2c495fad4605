#pragma once

#include <cstdint>
#include <string>

#include "actors/core/reports/run_result.hpp"

/// How nodes are named to the user. All text is free of control characters, and not escaped.
namespace starling::deploy {

/// The name of the node's agent, host or table; empty where it has none.
std::string group_name(const run_result& result, std::uint64_t node);
/// "3 (south)", or "3". Long names are cut.
std::string node_name(const run_result& result, std::uint64_t node);
/// "node 3 (south)" or "adversary 3 (south)".
std::string node_label(const run_result& result, std::uint64_t node);
/// "2", "2 to 5", or "none".
std::string node_range(const node_group& group);
/// " Nodes of ant: 0 to 1; of bee: 2.", to follow another sentence; empty where none has a name.
std::string nodes_by_group(const run_result& result);
/// The nodes of the host whose result this is; none in one process.
node_group own_nodes(const run_result& result);

}  // namespace starling::deploy
