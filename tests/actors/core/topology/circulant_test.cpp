#include "actors/core/topology/circulant.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include "actors/core/plan/residence.hpp"
#include "actors/core/topology/topology.hpp"

using namespace starling;

TEST_CASE("the distances of a circulant graph grow geometrically, and fit a small one") {
  CHECK(actors::circulant_distances(100, 5) == std::vector<std::size_t>{1, 2, 6, 15, 39});
  CHECK(actors::circulant_distances(11, 5) == std::vector<std::size_t>{1, 2, 3, 4, 5});
  CHECK(actors::circulant_distances(6, 5) == std::vector<std::size_t>{1, 2});
  CHECK(actors::circulant_distances(2, 5).empty());
}

TEST_CASE(
    "sparse gossip uses only the ten links of each host, and each node hears as many as it tells") {
  const auto graph = actors::make_topology(topology::gossip{.neighbours = 10}, 100, 7).value();
  const auto home = actors::residence(std::vector<host_options>(100), 0, 100, 0).sparse(*graph);
  std::vector<messages::node_id> targets;
  std::vector<messages::node_id> sources;
  for (messages::node_id node{0}; node.value < 100; ++node.value) {
    CHECK(home->links()[node.value].size() == 10);
    graph->targets(node, {node.value + 1}, targets);
    CHECK(targets.size() == 2);
    for (const auto target : targets) {
      graph->sources(target, {node.value + 1}, sources);
      CHECK(std::ranges::count(sources, node) == 1);
      CHECK(std::ranges::count(home->links()[node.value], target.value) == 1);
    }
  }
  CHECK_FALSE(actors::make_topology(topology::gossip{.neighbours = 3}, 100, 7));
  CHECK_FALSE(actors::make_topology(topology::gossip{.neighbours = 10}, 10, 7));
}
