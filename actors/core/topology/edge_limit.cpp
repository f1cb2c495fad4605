#include "actors/core/topology/edge_limit.hpp"

#include <string>
#include <variant>

namespace starling::actors {

namespace {

/// Of graphs that are computed, in which all nodes have one degree; the others count their own.
std::uint64_t computed_edges(const starling::topology::options& options, const topology& graph) {
  if (graph.aggregators() > 0 || std::holds_alternative<starling::topology::edges>(options)) {
    return 0;
  }
  const auto* gossip = std::get_if<starling::topology::gossip>(&options);
  const std::uint64_t links = std::uint64_t{graph.nodes()} * graph.links({0});
  return gossip != nullptr && !gossip->pull ? links : links / 2;
}

}  // namespace

topology_result make_runnable_topology(const starling::topology::options& options,
                                       std::size_t nodes, std::uint64_t seed) {
  auto made = make_topology(options, nodes, seed);
  const auto edges = made ? computed_edges(options, **made) : 0;
  if (edges <= edges_max) return made;
  return messages::failure{topology_error{
      std::string((*made)->kind()) + " of " + std::to_string(nodes) + " nodes has " +
      std::to_string(edges) + " edges (accepted: at most " + std::to_string(edges_max) +
      "); lower swarm.nodes, or use a star or gossip with a small fanout"}};
}

}  // namespace starling::actors
