#include "actors/core/topology/edge_limit.hpp"

#include <doctest/doctest.h>

TEST_CASE("no kind of topology has more edges than the limit") {
  using starling::actors::make_runnable_topology;
  CHECK(make_runnable_topology(starling::topology::mesh{}, 14'142, 1));
  const auto mesh = make_runnable_topology(starling::topology::mesh{}, 20'000, 1);
  REQUIRE_FALSE(mesh);
  CHECK(mesh.error().why.starts_with("mesh of 20000 nodes has 199990000 edges"));
  CHECK(make_runnable_topology(starling::topology::gossip{.fanout = 100}, 1'000'000, 1));
  CHECK_FALSE(make_runnable_topology(starling::topology::gossip{.fanout = 101}, 1'000'000, 1));
  CHECK_FALSE(make_runnable_topology(starling::topology::gossip{.fanout = 101, .pull = true},
                                     1'000'000, 1));
}
