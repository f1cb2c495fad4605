#include "deploy/fleet/provision/host_placement.hpp"

#include <stdexcept>

#include "actors/core/compatibility/swarm_facts.hpp"
#include "actors/core/plan/residence.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/topology/edge_limit.hpp"

namespace starling::deploy {

std::string placement_error(const swarm_options& swarm, std::string* key) {
  std::size_t nodes = 0;
  for (const auto& host : swarm.hosts.list) nodes += host.nodes;
  const bool implied = swarm.program.enabled() && swarm.nodes == swarm_options().nodes;
  if (nodes != swarm.nodes && !implied) {
    return "the hosts have " + std::to_string(nodes) + " nodes, the swarm " +
           std::to_string(swarm.nodes) + " (swarm.nodes)";
  }
  if (swarm.program.enabled()) return {};
  const auto graph = actors::make_runnable_topology(swarm.topology, nodes, swarm.seed);
  if (!graph) return {};  // its file may exist only on the hosts
  try {
    const actors::residence placed(swarm.hosts.list, 0, nodes, (*graph)->aggregators());
    if (!swarm.hosts.backup_roots.empty())
      actors::plan_swarm(swarm, {}, {.known = actors::run_context::stage::swarm});
  } catch (const invalid_swarm& error) {
    if (key != nullptr) *key = error.key();
    return error.what();
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return {};
}

}  // namespace starling::deploy
