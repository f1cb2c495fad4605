#include "actors/exchange/shards/early_shards.hpp"

#include <doctest/doctest.h>

using namespace starling;
using actors::early_shards;

namespace {

void keep_shard(early_shards& early, std::uint32_t from, std::uint64_t round, std::size_t size) {
  constexpr std::size_t update_size = 100'000;
  early.keep({{from}, {0}, messages::update_shard{{round}, 0, messages::tensor(size)}}, {round},
             update_size);
}

}  // namespace

TEST_CASE("early shards are handed out with their round, and older ones are forgotten") {
  early_shards early;
  for (const std::uint64_t round : {2U, 3U, 4U}) keep_shard(early, 1, round, 1);
  CHECK(early.take({3}).size() == 1);
  CHECK(early.take({2}).empty());
  CHECK(early.take({4}).size() == 1);
}

TEST_CASE("a sender that floods displaces only its own early shards") {
  early_shards early;
  keep_shard(early, 1, 2, 1);
  for (std::uint64_t round = 2; round < 10; ++round) keep_shard(early, 2, round, 1);
  CHECK(early.take({2}).size() == 1);
  for (int i = 0; i < 5; ++i) keep_shard(early, 1, 3, 100'000);
  CHECK(early.take({3}).size() == 2);
  for (std::size_t i = 0; i <= early_shards::messages_max; ++i) keep_shard(early, 1, 4, 0);
  CHECK(early.take({4}).size() == early_shards::messages_max);
}
