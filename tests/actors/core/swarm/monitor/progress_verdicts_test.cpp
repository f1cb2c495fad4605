// The figures that progress makes of the members' models.

#include "actors/core/swarm/monitor/progress.hpp"

#include <cmath>

#include "tests/actors/small_swarm.hpp"

using namespace small_swarm;
using actors::progress;

namespace {

constexpr time_point zero{};

member_report about(std::uint32_t member, std::uint64_t round) {
  member_report r;
  r.member = {member};
  r.round = {round};
  return r;
}

member_report judged(std::uint32_t member, std::uint64_t round, float value,
                     double accuracy = 0.5) {
  auto r = about(member, round);
  r.evaluated = true;
  r.loss = value;
  r.accuracy = accuracy;
  r.model = number(value);
  return r;
}

std::shared_ptr<actors::plan> mesh(std::size_t nodes, std::uint64_t max) {
  return plan_of(topology::mesh{}, nodes, max);
}

}  // namespace

TEST_CASE("a round that was not evaluated has unknown figures") {
  progress run(mesh(1, 5), zero);
  const auto closed = run.add(about(0, 1), zero);
  REQUIRE(closed.size() == 1);
  CHECK(std::isnan(closed[0].loss));
  CHECK(std::isnan(closed[0].accuracy));
  CHECK(std::isnan(closed[0].loss_min));
  CHECK(std::isnan(closed[0].accuracy_max));
}

TEST_CASE("the round's model is the mean of the nodes', judged as such; the spread is theirs") {
  const auto plan = mesh(3, 5);
  plan->evaluate = [](const tensor& t) { return optimizers::evaluation{number(t) * 100.0, 0.9}; };
  progress run(plan, zero);
  (void)run.add(judged(2, 1, 6, 0.5), zero);
  (void)run.add(judged(0, 1, 1, 0.7), zero);
  const auto closed = run.add(judged(1, 1, 2, 0.6), zero);
  REQUIRE(closed.size() == 1);
  CHECK(closed[0].loss == doctest::Approx(300));
  CHECK(closed[0].accuracy == 0.9);
  CHECK(closed[0].loss_min == 1);
  CHECK(closed[0].loss_max == 6);
  CHECK(closed[0].accuracy_min == 0.5);
  CHECK(closed[0].accuracy_max == 0.7);
  const auto result = run.result(zero);
  CHECK(number(result.model) == 3);
  CHECK(result.accuracy_min == 0.5);
  messages::content_hash hash;
  hash.add(std::as_bytes(number(3).values()));
  CHECK(result.model_hash == hash.hex());
}

TEST_CASE("without a judge of models a round's loss is the mean of the nodes' own") {
  progress run(mesh(2, 5), zero);
  (void)run.add(judged(0, 1, 2), zero);
  const auto closed = run.add(judged(1, 1, 4), zero);
  REQUIRE(closed.size() == 1);
  CHECK(closed[0].loss == 3);
}
