#include "actors/exchange/shards/shard_vote.hpp"

#include <doctest/doctest.h>

#include <array>

using namespace starling;
using actors::shard_vote;
using messages::node_id;
using messages::shard_part;
using messages::tensor;

namespace {

using requests = std::vector<shard_vote::request>;
constexpr std::array<node_id, 3> three{{{0}, {1}, {2}}};

tensor pair_of(float a, float b) {
  return tensor(std::span<const float>(std::array{a, b}));
}
messages::shard_hash hash_of(const tensor& values) {
  return {values.digest()};
}
shard_vote expecting() {
  shard_vote vote;
  vote.expect({0}, shard_part::result);
  vote.expect({1}, shard_part::result_hash);
  vote.expect({2}, shard_part::result_hash);
  return vote;
}

}  // namespace

TEST_CASE("a result is taken once f + 1 different owners vouch for it") {
  auto vote = expecting();
  const auto result = pair_of(1, 2);
  vote.add({0}, result);
  CHECK(!vote.add({0}, hash_of(result)));
  CHECK(vote.decide(three, 1, false).values.empty());
  vote.add({2}, hash_of(result));
  CHECK(vote.decide(three, 1, false).values == result);
}

TEST_CASE("a result that others outvote is fetched from one of them") {
  auto vote = expecting();
  vote.add({1}, hash_of(pair_of(1, 2)));
  vote.add({2}, hash_of(pair_of(1, 2)));
  CHECK(vote.decide(three, 1, false).requests.empty());  // the first owner's is on its way
  vote.add({0}, pair_of(9, 9));
  CHECK(vote.decide(three, 1, false).requests == requests{{{1}, shard_part::result}});
  CHECK(vote.outstanding(three) == requests{{{1}, shard_part::result}});
}

TEST_CASE("without agreement the value is the median of all owners' results") {
  auto vote = expecting();
  vote.add({0}, pair_of(1e9F, -1e9F));
  vote.add({1}, hash_of(pair_of(1, 2)));
  vote.add({2}, hash_of(pair_of(3, 4)));
  CHECK(vote.decide(three, 1, false).requests.size() == 2);
  vote.add({1}, pair_of(1, 2));
  CHECK(vote.decide(three, 1, false).values.empty());
  vote.add({2}, pair_of(3, 4));
  const auto decided = vote.decide(three, 1, false);
  CHECK(decided.disputed);
  CHECK(decided.values == pair_of(3, 2));
}

TEST_CASE("a replacement is asked only if the remaining owners cannot decide") {
  constexpr std::array<node_id, 3> without_2{{{0}, {1}, {3}}};
  auto vote = expecting();
  vote.add({0}, pair_of(1, 2));
  CHECK(vote.decide(without_2, 1, false).requests.empty());
  vote.add({1}, hash_of(pair_of(5, 5)));
  CHECK(vote.decide(without_2, 1, false).requests == requests{{{3}, shard_part::result_hash}});
}

TEST_CASE("f owners alone cannot decide") {
  auto vote = expecting();
  vote.add({0}, pair_of(1, 2));
  const auto decided = vote.decide(std::span(three).first(1), 1, true);
  CHECK(decided.impossible);
  CHECK(decided.values.empty());
}
