#include "actors/core/compatibility/shard_rejections.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("only shards that are forced are rejected in a ring") {
  std::vector<actors::incompatibility> rows;
  actors::features::reject_shards(rows);
  auto run = sample_swarms::planned(sample_swarms::of(6, topology::ring{}));
  CHECK(actors::find_conflicts(rows, {run, {}, {}}).empty());
  run.options.exchange.shards = shard_mode::on;
  CHECK(actors::find_conflicts(rows, {run, {}, {}}).at(0).reason ==
        "its nodes do not all aggregate the same updates");
}
