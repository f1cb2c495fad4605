#include "deploy/fleet/provision/host_placement.hpp"

#include <doctest/doctest.h>

namespace {

using namespace starling;

TEST_CASE("hosts must have the swarm's nodes, and only roles that its topology has") {
  swarm_options swarm;
  swarm.nodes = 4;
  swarm.topology = starling::topology::star{};
  swarm.hosts.list = {{"a", "", 2}, {"b", "", 2}};
  swarm.hosts.list[0].role = host_role::aggregator;
  CHECK(deploy::placement_error(swarm).empty());
  swarm.hosts.list[1].role = host_role::aggregator;
  CHECK(deploy::placement_error(swarm).starts_with("more hosts are aggregators"));
  swarm.topology = starling::topology::mesh{};
  CHECK(deploy::placement_error(swarm).starts_with("a: only a star or a hierarchy"));
  swarm.nodes = 5;
  CHECK(deploy::placement_error(swarm) == "the hosts have 4 nodes, the swarm 5 (swarm.nodes)");
}

}  // namespace
