#include "actors/topology/topology.hpp"

#include <cstdint>
#include <string>
#include <variant>

#include "actors/topology/edge_list.hpp"
#include "actors/topology/gossip.hpp"
#include "actors/topology/lattice.hpp"
#include "actors/topology/regular.hpp"
#include "actors/topology/tree.hpp"

namespace starling::actors {

namespace {

struct maker {
  std::size_t nodes;
  std::uint64_t seed;

  topology_result operator()(const starling::topology::gossip& o) const {
    return make_gossip(o, nodes, seed);
  }
  topology_result operator()(const starling::topology::pairs&) const {
    return make_pairs(nodes, seed);
  }
  topology_result operator()(const starling::topology::ring&) const { return make_ring(nodes); }
  topology_result operator()(const starling::topology::mesh&) const { return make_mesh(nodes); }
  topology_result operator()(const starling::topology::star&) const { return make_star(nodes); }
  topology_result operator()(const starling::topology::hierarchical& o) const {
    return make_hierarchical(o, nodes);
  }
  topology_result operator()(const starling::topology::torus& o) const {
    return make_torus(o, nodes);
  }
  topology_result operator()(const starling::topology::hypercube&) const {
    return make_hypercube(nodes);
  }
  topology_result operator()(const starling::topology::regular& o) const {
    return make_regular(o, nodes, seed);
  }
  topology_result operator()(const starling::topology::edges& o) const {
    return make_edges(o, nodes);
  }
};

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

topology_result make_topology(const starling::topology::options& options, std::size_t nodes,
                              std::uint64_t seed) {
  if (nodes == 0 || nodes > nodes_max) {
    return messages::failure{topology_error{"a topology of " + std::to_string(nodes) +
                                            " nodes was asked for: there may be 1 to " +
                                            std::to_string(nodes_max)}};
  }
  auto made = std::visit(maker{nodes, seed}, options);
  const auto edges = made ? computed_edges(options, **made) : 0;
  if (edges <= edges_max) return made;
  return messages::failure{topology_error{
      std::string((*made)->kind()) + " of " + std::to_string(nodes) + " nodes has " +
      std::to_string(edges) + " edges (accepted: at most " + std::to_string(edges_max) +
      "); lower swarm.nodes, or use a star or gossip with a small fanout"}};
}

}  // namespace starling::actors
