#include "actors/exchange/shards/shard_layout.hpp"

#include <doctest/doctest.h>

#include <set>

using namespace starling;
using actors::shard_layout;

TEST_CASE("shards tile an update, none is empty, and each has 2f + 1 different owners") {
  for (const std::size_t elements : {1U, 15U, 16U, 17U, 203U, 100'003U}) {
    for (const std::size_t hosts : {3U, 7U, 2000U}) {
      const shard_layout layout{elements, hosts, 1};
      CHECK(layout.shards() <= shard_layout::shards_max);
      std::size_t next = 0;
      for (std::uint32_t shard = 0; shard < layout.shards(); ++shard) {
        REQUIRE(layout.begin(shard) == next);
        REQUIRE(next % messages::tensor::slice_alignment == 0);
        REQUIRE(layout.size(shard) > 0);
        next += layout.size(shard);
        const std::set owners{layout.host(shard, 0), layout.host(shard, 1), layout.host(shard, 2)};
        REQUIRE(owners.size() == 3);
        REQUIRE(layout.rank(shard, layout.host(shard, 2)) == 2);
      }
      CHECK(next == elements);
    }
  }
}

TEST_CASE("a host owns its shard and those of the 2f hosts before it") {
  CHECK(shard_layout{1000, 6, 1}.owned_by(1) == std::vector<std::uint32_t>{0, 1, 5});
}

TEST_CASE("observers, guest slots and hosts without nodes own no shards") {
  swarm_options options;
  options.nodes = 7;
  options.hosts.list = {{"a", "", 2}, {"b", "", 0}, {"c", "", 1}, {"d", "", 3}, {"e", "", 1}};
  options.hosts.list[2].role = host_role::observer;
  options.hosts.list[4].peer = "invited by a";
  const actors::shard_owners owners{actors::owner_nodes(options)};
  CHECK(owners.nodes == std::vector<messages::node_id>{{0}, {3}});
  CHECK(owners.host_of({3}) == 1);
  CHECK(!owners.host_of({1}));
}
