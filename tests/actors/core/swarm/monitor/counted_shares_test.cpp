#include "actors/core/swarm/monitor/counted_shares.hpp"

#include <cmath>

#include "tests/actors/small_swarm.hpp"

using namespace small_swarm;
using actors::counted_proposal;
using actors::round_shares;
using actors::run_shares;
using messages::refusal;

namespace {

member_report combined(std::uint32_t by, std::vector<counted_proposal> of) {
  member_report r;
  r.member = {by};
  r.counted = std::move(of);
  return r;
}

/// One node that has counted for so much.
std::vector<counted_node> one(double share) {
  return {{share, 1}};
}

}  // namespace

TEST_CASE("among peers a node counts as it does in the mean over all combinations") {
  const auto p = plan_of(topology::ring{}, 4, 1);
  round_shares round;
  round.add(combined(0, {{{0}, 0.5F}, {{1}, 0.5F}, {{3}, 0.0F}}), *p->graph);
  round.add(combined(1, {{{0}, 1.0F}}), *p->graph);
  round.add(combined(2, {}), *p->graph);  // its rule does not tell
  const auto mean = round.mean(*p->graph);
  REQUIRE(mean.size() == 4);
  CHECK(mean[0].share == doctest::Approx(0.75));
  CHECK(mean[0].equal == doctest::Approx((1.0 / 3 + 1) / 2));
  CHECK(mean[1].share == doctest::Approx(0.25));
  CHECK(std::isnan(mean[2].counted()));  // nobody heard it
  CHECK(mean[3].counted() == 0);
}

TEST_CASE("in a tree a node has its part of its branch's part") {
  const auto p = plan_of(topology::hierarchical{2, 2}, 4, 1);
  REQUIRE(p->graph->members() == 7);
  round_shares round;
  round.add(combined(4, {{{0}, 0.75F}, {{1}, 0.25F}}), *p->graph);
  round.add(combined(5, {{{2}, 0.0F}, {{3}, 1.0F}}), *p->graph);
  CHECK(round.mean(*p->graph).size() == 0);  // the root has not combined anything yet
  round.add(combined(6, {{{4}, 0.4F}, {{5}, 0.6F}}), *p->graph);
  const auto mean = round.mean(*p->graph);
  REQUIRE(mean.size() == 4);
  CHECK(mean[0].share == doctest::Approx(0.3));
  CHECK(mean[1].share == doctest::Approx(0.1));
  CHECK(mean[2].share == 0);
  CHECK(mean[3].share == doctest::Approx(0.6));
  for (const auto& node : mean) CHECK(node.equal == doctest::Approx(0.25));
}

TEST_CASE("who told what nobody could use was heard, and has not counted") {
  const auto p = plan_of(topology::mesh{}, 4, 1);
  auto report = combined(0, {{{0}, 0.5F}, {{1}, 0.5F}});
  report.refused = {{{2}, refusal::non_finite}, {{2}, refusal::non_finite}, {{3}, refusal::late}};
  round_shares round;
  round.add(report, *p->graph);
  const auto mean = round.mean(*p->graph);
  CHECK(mean[2].counted() == 0);
  CHECK(mean[1].equal == doctest::Approx(1.0 / 3));
  CHECK(std::isnan(mean[3].counted()));
}

TEST_CASE("a run keeps its course in at most so many places, however long it is") {
  run_shares run;
  for (int round = 0; round < 64; ++round) run.add(one(round % 2));
  CHECK(run.result().rounds_each == 1);
  CHECK(run.result().over_rounds[0].size() == 64);
  CHECK(run.result().over_rounds[0][63] == 1);
  for (int round = 64; round < 1000; ++round) run.add(one(round < 500 ? round % 2 : 0.25));
  const auto result = run.result();
  CHECK(result.rounds_each == 16);
  REQUIRE(result.over_rounds[0].size() == 63);  // 62 of sixteen rounds, and the last eight
  CHECK(result.over_rounds[0][0] == 0.5F);
  CHECK(result.over_rounds[0][62] == 0.25F);
  CHECK(result.mean[0].share == doctest::Approx(0.375));
}

TEST_CASE("rounds in which nothing was counted leave a gap, and the mean as it is") {
  run_shares run;
  run.add({});
  CHECK(run.result().mean.empty());
  run.add(one(0.5));
  run.add({});
  const auto result = run.result();
  CHECK(result.mean[0].counted() == 0.5);
  REQUIRE(result.over_rounds[0].size() == 3);
  CHECK(std::isnan(result.over_rounds[0][0]));
  CHECK(result.over_rounds[0][1] == 0.5F);
}

TEST_CASE("a node's influence is measured against its weight where that is small") {
  const auto p = plan_of(topology::ring{}, 4, 1);
  round_shares round;
  round.add(combined(0, {{{0}, 0.95F, 0.6F}, {{1}, 0.05F, 0.05F}, {{3}, 0.0F, 0.35F}}), *p->graph);
  const auto mean = round.mean(*p->graph);
  CHECK(mean[0].influence() == mean[0].counted());
  CHECK(mean[1].counted() == doctest::Approx(0.15));
  CHECK(mean[1].influence() == doctest::Approx(1));
  CHECK(mean[3].influence() == 0);
}
