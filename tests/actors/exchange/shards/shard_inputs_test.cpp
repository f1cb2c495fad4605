#include "actors/exchange/shards/shard_inputs.hpp"

#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;

namespace {

const actors::shard_layout of_three{model_size, 3};
const std::vector<messages::contribution> both{{{1}, {}, {}, 2}, {{2}, {}, {}, 3}};

messages::model_update update_of(float value) {
  return {{1}, {}, {1}, 0, filled(model_size, value)};
}
messages::update_shard shard_1_of(float value) {
  return {{1}, 1, of_three.slice(update_of(value).parameters, 1)};
}

}  // namespace

TEST_CASE("a shard may come before its list, and a whole update is sliced") {
  actors::shard_inputs inputs(of_three);
  CHECK(inputs.add({1}, shard_1_of(4)));
  CHECK(!inputs.add({1}, shard_1_of(5)));
  inputs.add({1}, actors::list_of(update_of(4), of_three));
  inputs.add_whole({2}, update_of(7).parameters);
  const auto taken = inputs.take(1, both);
  REQUIRE(taken.usable.size() == 2);
  CHECK(taken.usable[0].parameters == shard_1_of(4).values);
  CHECK(taken.usable[1].parameters == shard_1_of(7).values);
  CHECK(taken.usable[1].weight == 3);
  CHECK(!inputs.has({1}, 1));  // its memory is free
}

TEST_CASE("a different list replaces the first and its shards; the same list changes nothing") {
  actors::shard_inputs inputs(of_three);
  const auto first = actors::list_of(update_of(4), of_three);
  const auto second = actors::list_of(update_of(5), of_three);
  inputs.add({1}, first);
  inputs.add({1}, shard_1_of(4));
  CHECK(inputs.take_progress({1}));
  inputs.add({1}, first);
  CHECK(!inputs.take_progress({1}));
  CHECK(inputs.has({1}, 1));
  CHECK(inputs.contradicts({1}, second));
  inputs.add({1}, second);
  CHECK(!inputs.has({1}, 1));
}

TEST_CASE("a list of another layout does not fit") {
  const actors::shard_inputs inputs(of_three);
  CHECK(inputs.fits(actors::list_of(update_of(1), of_three)));
  CHECK(!inputs.fits(actors::list_of(update_of(1), {model_size, 4})));
}
