#include <algorithm>
#include <set>

#include "tests/simulation/one_number.hpp"
#include "tests/simulation/swarms.hpp"

using namespace simulation;

namespace {

swarm_options voters(std::size_t nodes, std::uint64_t rounds) {
  swarm_options o;
  o.nodes = nodes;
  o.topology = topology::mesh{};
  o.rounds.max = rounds;
  o.rounds.deadline = 200ms;
  o.rounds.deadlines_missed_max = 100;
  o.coordination = {coordination_mode::vote, std::nullopt, 50ms};
  o.emulate.latency = 2ms;
  return o;
}

std::size_t committed(const run_result& r) {
  return static_cast<std::size_t>(
      std::count_if(r.per_round.begin(), r.per_round.end(),
                    [](const auto& one) { return one.committed.size() == 64; }));
}
bool two_commits(const run_result& r) {
  return std::any_of(r.audit.begin(), r.audit.end(), [](const auto& record) {
    return record.what == audit_record::kind::two_commits;
  });
}

/// Every round has one model, and the swarm's is that of the last.
void check_agreed(const run_result& r, std::uint64_t rounds) {
  CAPTURE(summary(r));
  CHECK(r.succeeded());
  CHECK(r.rounds == rounds);
  CHECK(committed(r) == rounds);
  CHECK_FALSE(two_commits(r));
  CHECK(r.per_round.back().committed == r.model_hash);
}

run_result run(const swarm_options& o, one_numbers& swarm) {
  return swarm_builder(o).build().train(swarm.factory()).virtual_time().run();
}

std::set<float> numbers(const one_numbers& swarm) {
  std::set<float> all;
  for (const auto& n : swarm.nodes) all.insert(n.number);
  return all;
}

}  // namespace

TEST_CASE("where all hear all, a vote changes nothing but that it is one") {
  auto o = voters(4, 10);
  const auto voted = on_virtual_time(o);
  check_agreed(voted, 10);
  for (const auto& r : voted.per_round) CHECK(r.term == 1);
  CHECK(refused(voted, refusal::double_vote) == 0);
  CHECK(refused(voted, refusal::not_credible) == 0);
  o.coordination = {};
  const auto gossiped = on_virtual_time(o);
  CHECK(gossiped.model_hash == voted.model_hash);
  CHECK(committed(gossiped) == 0);  // gossip claims nothing
}

TEST_CASE("nodes that hear less than all go on with one model all the same, on threads too") {
  auto o = voters(7, 15);
  o.emulate.loss = 0.05;
  o.rounds.quorum = 0.7;
  o.rounds.mode = round_mode::semi_synchronous;
  const auto voted = on_virtual_time(o);
  check_agreed(voted, 15);
  for (const auto& r : voted.per_round) CHECK(r.loss_min == r.loss_max);
  CHECK(on_virtual_time(o).trace_hash == voted.trace_hash);
  auto apart = o;
  apart.coordination = {};
  const auto gossiped = on_virtual_time(apart);
  CHECK(gossiped.per_round.front().loss_min < gossiped.per_round.front().loss_max);
  CHECK(voted.accuracy > gossiped.accuracy - 0.02);
  o.rounds.max = 5;
  o.emulate = {};
  check_agreed(on_threads(o), 5);
}

TEST_CASE("liars that lead have nothing poisoned committed") {
  auto o = voters(7, 14);
  o.aggregation.rule = rule::trimmed_mean{2};
  for (const attack::options& how : {attack::options{attack::sign_flip{.scale = 4}},
                                     {attack::gaussian{}},
                                     {attack::a_little_is_enough{}}}) {
    CAPTURE(how.index());
    o.adversaries = {2, how};
    const auto result = on_virtual_time(o);
    CHECK(result.succeeded());
    CHECK(committed(result) == 14);
    CHECK_FALSE(two_commits(result));
    for (const auto& r : result.per_round) CHECK(r.loss_min == r.loss_max);
    auto apart = o;
    apart.coordination = {};
    CHECK(result.accuracy > on_virtual_time(apart).accuracy - 0.02);
    if (how.index() == attack::options(attack::a_little_is_enough{}).index()) {
      // It hides among the honest: what it moves is no further away than what they do.
      CHECK(refused(result, refusal::not_credible) == 0);
      continue;
    }
    // Of fourteen rounds either liar is to lead two, and 6 also follows 5 when that has failed.
    std::map<std::uint64_t, int> rounds_in;
    for (const auto& r : result.per_round) ++rounds_in[r.term];
    CHECK(rounds_in == std::map<std::uint64_t, int>{{1, 10}, {2, 2}, {3, 2}});
    CHECK(refused(result, 5, refusal::not_credible) >= 10);  // by five honest nodes, twice
    CHECK(refused(result, 6, refusal::not_credible) >= 20);
  }
}

TEST_CASE("two halves decide nothing without each other, and go on when they are back") {
  auto o = voters(4, 30);
  o.rounds.quorum = 0.5;
  o.defaults.set = default_set::stored;  // a new run needs a higher quorum
  o.faults.work = 20ms;
  o.emulate.partitions = {{300ms, 3s, {{node_id{0}, node_id{1}}}}};
  one_numbers swarm(4);
  swarm.starts = {0, 0, 1, 1};
  swarm.drift = 1;
  const auto result = run(o, swarm);
  check_agreed(result, 30);
  CHECK(numbers(swarm).size() == 1);
  double longest = 0;
  for (const auto& r : result.per_round) longest = std::max(longest, r.seconds);
  CHECK(longest > 2.6);
  CHECK(longest < 6);
}

TEST_CASE("most go on without a few, who take over what was decided when they are back") {
  auto o = voters(7, 30);
  o.rounds.quorum = 0.7;
  o.rounds.deadline = 50ms;
  o.faults.work = 20ms;
  o.emulate.partitions = {{300ms, 2s, {{node_id{5}, node_id{6}}}}};
  one_numbers swarm(7);
  swarm.drift = 1;
  std::uint64_t while_apart = 0;
  const auto result = swarm_builder(o)
                          .build()
                          .train(swarm.factory())
                          .virtual_time()
                          .on_round([&](const round_report&) {
                            while_apart += swarm.nodes[6].number < swarm.nodes[0].number ? 1 : 0;
                          })
                          .run();
  check_agreed(result, 30);
  CHECK(while_apart > 3);
  CHECK(numbers(swarm).size() == 1);
  CHECK(swarm.nodes[6].adopted.size() < 30);  // the rounds between were not its own
}

TEST_CASE("who is away, or has lost its state, goes on from what was decided") {
  auto away = voters(4, 20);
  away.rounds.quorum = 0.7;
  away.faults.absences = {{{2}, {5}, {9}}};
  auto crashed = voters(4, 20);
  crashed.rounds.quorum = 0.7;
  crashed.faults.crashes = {{{2}, {6}}};
  for (const auto& o : {away, crashed}) {
    one_numbers swarm(4);
    swarm.starts = {1, 1, 1, 1};
    swarm.drift = 1;
    const auto result = run(o, swarm);
    check_agreed(result, 20);
    CHECK(numbers(swarm).size() == 1);
    CHECK(*numbers(swarm).begin() == doctest::Approx(21));  // one that forgot would pull it down
    CHECK(result.per_round[4].term == (o.faults.crashes.empty() ? 2 : 1));  // 2 was to lead, away
  }
}

TEST_CASE("without a quorum nothing is decided, and the run ends for want of it") {
  auto o = voters(4, 20);
  o.rounds.quorum = 0.5;
  o.defaults.set = default_set::stored;  // a new run needs a higher quorum
  o.rounds.deadlines_missed_max = 3;
  o.faults.absences = {{{2}, {5}, {21}}, {{3}, {5}, {21}}};
  const auto result = on_virtual_time(o);
  CAPTURE(summary(result));
  CHECK(result.stopped_by == stop_reason::quorum_lost);
  CHECK(result.rounds == 4);
  CHECK(committed(result) == 4);
}
