#include <cmath>

#include <doctest/doctest.h>

#include "actors/network/agreement/evaluation_pool.hpp"

using namespace starling;

TEST_CASE("evaluation pool: hosts count by examples, and a silent one with its last figures") {
  actors::evaluation_pool pool(2);
  pool.add(0, 1, {4, 0, 30});
  pool.add(1, 1, {8, 1, 10});
  pool.add(0, 2, {0, 0, 30});
  CHECK(pool.pooled(1, {true, true}, 0).loss == 5);
  CHECK(pool.pooled(2, {true, true}, 0).loss == 2);
  CHECK(pool.pooled(2, {true, false}, 0).loss == 0);
  CHECK_FALSE(pool.has_passed(1, 2));
  CHECK_FALSE(pool.pooled(1, {true, true}, 0).is_stale);
  CHECK(pool.pooled(2, {true, true}, 0).is_stale);
  CHECK_FALSE(pool.pooled(2, {true, false}, 0).is_stale);
}

TEST_CASE("evaluation pool: rounds before the first figures of a host with examples are stale") {
  actors::evaluation_pool pool(3);
  pool.add(0, 1, {4, 0, 30});
  pool.add(2, 1, {0, 0, 0});
  CHECK_FALSE(pool.pooled(1, {true, false, true}, 0).is_stale);
  CHECK(pool.pooled(1, {true, true, true}, 0).is_stale);
  pool.add(1, 2, {8, 1, 10});
  CHECK(pool.pooled(1, {true, true, true}, 0).is_stale);
  CHECK(pool.pooled(1, {true, true, true}, 0).loss == 4);
}

TEST_CASE("evaluation pool: a liar decides nothing, even if it answers first") {
  actors::evaluation_pool pool(3);
  pool.add(0, 1, {0, 1, 1'000'000'000});
  pool.add(1, 1, {2, 0.5, 10});
  CHECK(std::isnan(pool.pooled(1, {true, true, true}, 1).loss));
  pool.add(2, 1, {3, 0.5, 10});
  CHECK(pool.pooled(1, {true, true, true}, 1).loss == 2);
}
