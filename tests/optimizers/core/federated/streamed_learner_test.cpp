#include "optimizers/core/federated/streamed_learner.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/core/federated/lines.hpp"

using namespace lines;

TEST_CASE("fragments take turns and cover the model") {
  const fragments parts{3, 7};
  const tensor whole(std::vector<float>{1, 2, 3, 4, 5, 6, 7});
  tensor rebuilt(7);
  for (std::uint64_t r = 5; r < 8; ++r) {
    CHECK(parts.of(whole, {r}).size() <= 3);
    rebuilt = parts.with(rebuilt, parts.of(whole, {r}), {r});
  }
  CHECK(rebuilt == whole);
}

TEST_CASE("a member keeps its work on the fragments that have not travelled") {
  streamed_learner one(make_learner(half_way, to_four_and_eight(), {}), {{2, 2}});
  CHECK(one.propose({1}).parameters == line(2, 4));
  go_on_from(one, line(0, 10), {1});
  CHECK(one.propose({2}).parameters == line(3, 9));
}

TEST_CASE(
    "with overlap the work of the meantime is added to what comes back, whenever it is done") {
  for (const bool early : {false, true}) {
    streamed_learner one(make_learner(half_way, to_four_and_eight(), {}), {{1, 2}, true});
    CHECK(one.propose({1}).parameters == line(0, 0));
    CHECK(one.worked().value == 0);
    if (early) one.work_ahead();
    go_on_from(one, line(1, 1), {1});
    CHECK(one.propose({2}).parameters == line(3, 5));
  }
}
