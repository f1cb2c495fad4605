#include "actors/core/resources/process_load.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <set>
#include <stdexcept>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

namespace {

residence residence_for_load(const plan& run, std::size_t host) try {
  return {run.options.hosts.list, host, run.graph->nodes(), run.graph->aggregators()};
} catch (const std::invalid_argument& error) {
  throw invalid_swarm("hosts.list", error.what());
}

void count_on_host(const plan& run, const residence& home, process_load& load) {
  const auto& graph = *run.graph;
  std::set<messages::node_id> remote;
  std::vector<messages::node_id> sources;
  const bool all_hear_the_same = graph.kind() == "mesh";
  for (std::uint32_t i = 0; i < graph.members(); ++i) {
    const messages::node_id member{i};
    const bool node = i < graph.nodes();
    if (!home.lives_here(member) || (node && load.tree)) continue;
    if (!node) ++load.aggregators;
    graph.sources(member, messages::round_number{1}, sources);
    for (const auto source : sources) {
      if (!home.lives_here(source) && source != graph.parent(member)) remote.insert(source);
    }
    if (all_hear_the_same) break;
  }
  load.nodes = static_cast<double>(home.nodes_of(home.here()));
  load.root = load.tree && home.lives_here({static_cast<std::uint32_t>(graph.members() - 1)});
  load.remote_inputs = static_cast<double>(remote.size());
}

}  // namespace

process_load load_of(const plan& run, const process_choice& process) {
  const auto& options = run.options;
  process_load load;
  load.on_host = process.host.has_value();
  load.tree = run.graph->aggregators() > 0;
  load.threads = static_cast<double>(std::max<std::size_t>(1, process.threads));
  if (process.host) {
    count_on_host(run, residence_for_load(run, *process.host), load);
  } else {
    load.nodes = static_cast<double>(run.graph->nodes());
    load.aggregators = static_cast<double>(run.graph->aggregators());
    load.root = load.tree;
  }
  const bool observes =
      process.host && options.hosts.list[*process.host].role == host_role::observer;
  const double never_drawn =
      std::pow(1 - options.rounds.sample, static_cast<double>(options.rounds.max));
  load.trainers = observes ? 0 : load.nodes * (1 - never_drawn);
  load.busy = std::min(load.threads, std::ceil(load.trainers));
  load.links = load.nodes * static_cast<double>(run.graph->links({0}));
  return load;
}

}  // namespace starling::actors
