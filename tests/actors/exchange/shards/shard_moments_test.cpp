#include "actors/exchange/shards/shard_moments.hpp"

#include "actors/core/checkpoint/archive.hpp"
#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;

TEST_CASE("moments are cut from whole ones, kept by fragment, and survive an archive") {
  const actors::shard_layout layout{64, 4};
  auto momentum = filled(64, 1);
  momentum.mutate()[32] = 5;
  actors::shard_moments moments;
  moments.split(0, {momentum, {}, 9}, layout, std::vector<std::uint32_t>{1, 2});
  moments.of(1, 1).first = filled(16, 3);
  moments.retain(0, [](std::uint32_t shard) { return shard == 2; });
  CHECK(moments.bytes() == 2 * 16 * sizeof(float));

  actors::archive written;
  written(moments);
  const auto bytes = written.take();
  actors::archive read(bytes);
  actors::shard_moments restored;
  read(restored);
  CHECK(read.complete());
  CHECK(restored.of(0, 2) == optimizers::server_memory{layout.slice(momentum, 2), {}, 9});
  CHECK(restored.of(1, 1).first == filled(16, 3));
  CHECK(restored.of(0, 1) == optimizers::server_memory{});
}
