#include <chrono>

#include "tests/actors/core/node/one_node.hpp"

using namespace std::chrono_literals;
using namespace small_swarm;
using messages::candidacy;
using messages::commit;
using messages::heartbeat;
using messages::model_request;
using messages::model_snapshot;
using messages::model_update;
using messages::vote;

namespace {

std::shared_ptr<actors::plan> voters() {
  auto plan = plan_of(topology::mesh{}, 4, 9);
  plan->options.coordination = {coordination_mode::vote, std::nullopt, 100ms};
  return plan;
}

messages::model_hash hash(float value) {
  return actors::hash_of(number(value));
}

/// All others have proposed and combined `model` in `round`, whose leader is `leader`.
void decide(fed<>& node, std::uint64_t round, std::uint32_t leader, float model) {
  node.hear(leader, candidacy{{round}, {1}, hash(model)});
  for (const std::uint32_t other : {1U, 2U, 3U}) {
    node.hear(other, vote{{round}, {1}, hash(model)});
  }
  for (const std::uint32_t other : {1U, 2U, 3U}) {
    node.hear(other, commit{{round}, {1}, hash(model)});
    if (!node.out.reports.empty()) return;
  }
}

}  // namespace

TEST_CASE("a node that votes begins no round before the last is decided") {
  fed node(voters(), 0);
  node.start();
  node.propose(1, 1, 1).propose(2, 1, 2).propose(3, 1, 3);  // its own is 0
  CHECK(node.out.reports.empty());
  CHECK(node.told<model_update>().empty());
  decide(node, 1, 2, 1.5F);
  CHECK(node.report().committed->model == hash(1.5F));
  CHECK(node.report().committed->term.value == 1);
  CHECK(node.report().accepted == 4);
  CHECK(number(node.report().model) == 1.5F);
  REQUIRE(node.out.again);
  CHECK(node.wake().proposed().round == round_number{2});
}

TEST_CASE("a node goes on with what the others decided, not with its own") {
  fed node(voters(), 0);
  node.start();
  node.propose(1, 1, 1).propose(2, 1, 2).propose(3, 1, 3);
  decide(node, 1, 2, 1.25F);  // others heard something else
  CHECK(node.out.reports.empty());
  node.hear(2, model_snapshot{{1}, number(1.25F)});
  CHECK(number(node.report().model) == 1.25F);
  CHECK(node.report().committed->model == hash(1.25F));
}

TEST_CASE("a leader proposes its combination, a liar its lie") {
  const auto moved = [](std::uint32_t self, std::shared_ptr<actors::plan> plan) {
    fed node(std::move(plan), self);
    node.start();
    for (std::uint32_t other = 0; other < 4; ++other) {
      if (other != self) node.propose(other, 1, static_cast<float>(other));
    }
    const auto all = all_of<candidacy>(node.out.letters);
    REQUIRE(all.size() == 3);
    return all.front().model;
  };
  CHECK(moved(2, voters()) == hash(1.5F));  // the leader of round 1
  auto lying = voters();
  lying->options.adversaries.count = 2;
  CHECK(moved(2, lying) == hash(2));
}

TEST_CASE("a node that hears of later rounds asks what was decided, and joins there") {
  for (const std::size_t incarnation : {0U, 1U}) {
    fed node(voters(), 0, incarnation);
    node.start();
    node.hear(1, heartbeat{{6}});
    CHECK(node.told<model_request>().empty());  // one may lie
    node.hear(2, heartbeat{{7}});
    CHECK(node.told<model_request>() == ids{1, 2, 3});
    node.hear(1, commit{{5}, {0}, hash(4)});
    CHECK(node.told<model_request>().empty());
    node.hear(2, commit{{5}, {0}, hash(4)});
    CHECK(node.told<model_request>() == ids{1});
    node.hear(1, model_snapshot{{5}, number(4)});
    CHECK(node.report().round == round_number{5});
    CHECK(number(node.report().model) == 4);
    const auto proposed = node.wake().proposed();
    CHECK(proposed.round == round_number{6});
    CHECK(number(proposed.parameters) == 4);
  }
}

TEST_CASE("without a decision a node says that its quorum is lost, and goes on trying") {
  auto plan = voters();
  plan->options.rounds.deadline = 1s;
  plan->options.rounds.deadlines_missed_max = 3;
  fed node(plan, 0);
  node.start();
  node.propose(1, 1, 1).propose(2, 1, 2).propose(3, 1, 3);
  std::size_t lost = 0;
  while (node.now < zero + 10s) {
    node.wake_at_deadline();
    for (const auto& r : node.out.reports) {
      CHECK(r.what == member_report::kind::quorum_lost);
      ++lost;
    }
  }
  CHECK(lost == 1);
  decide(node, 1, 2, 1.5F);
  CHECK(node.report().what == member_report::kind::closed);
}

TEST_CASE("who says two things in a term is held for a liar, beside what else it has done") {
  auto plan = voters();
  plan->options.aggregation.reputation.enabled = true;
  plan->books = actors::empty_books(*plan);
  fed node(plan, 0);
  node.start();
  const auto reputation = [&](std::uint32_t of) { return plan->books->at({0}).reputation({of}); };
  for (std::uint64_t round = 1; round <= 6; ++round) {
    node.propose(1, round, 0).propose(2, round, 0).propose(3, round, 0);
    node.hear(3, vote{{round}, {1}, hash(66)}).hear(3, vote{{round}, {1}, hash(67)});
    decide(node, round, static_cast<std::uint32_t>((round + 1) % 4), 0);
    CHECK(node.report().round == round_number{round});
    node.wake();
  }
  CHECK(reputation(3) < 0.2);
  CHECK(reputation(1) > 0.5);
}

TEST_CASE("where nobody votes, whoever does is refused") {
  fed node(plan_of(topology::mesh{}, 4, 9), 0);
  node.start().hear(1, vote{{1}, {1}, hash(1)});
  CHECK(node.out.reports.empty());
  node.propose(1, 1, 1).propose(2, 1, 2).propose(3, 1, 3);
  REQUIRE(node.report().refused.size() == 1);
  CHECK(node.report().refused[0].why == messages::refusal::unknown_sender);
  CHECK_FALSE(node.report().committed);
}
