// Without a rounds.quorum, aggregation.byzantine also covers nodes that send nothing.
#include <string>

#include <doctest/doctest.h>

#include "actors/simulator/invariants/run_invariants.hpp"
#include "deploy/config/swarm_file.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

const std::string one_of_seven =
    "swarm.nodes=7; rounds.max=8; rounds.deadline=1s; aggregation.byzantine=1; ";
const std::string dropping = "adversaries.count=1; adversaries.attack=drop; ";

run_result checked_result(const actors::scenario& drawn) {
  const auto history = actors::run_scenario(drawn);
  actors::invariant_checks checks;
  actors::check_history(history, checks);
  for (const auto& one : checks.violations) FAIL_CHECK(one.detail);
  return history.results.at(0);
}

run_result checked_result(const std::string& settings) {
  return checked_result(written_scenario(settings));
}

std::ptrdiff_t rounds_that_waited(const run_result& result) {
  return std::ranges::count_if(result.per_round, [](const auto& r) { return r.seconds >= 1; });
}

}  // namespace

TEST_CASE("silent: one round waits for a node that sends nothing, and no other") {
  for (const char* kind :
       {"topology.kind=star", "topology.kind=mesh", "topology.kind=mesh; exchange.shards=on",
        "topology.kind=mesh; coordination.mode=vote",
        "topology.kind=star; rounds.mode=semi_synchronous"}) {
    INFO(std::string(kind));
    const auto result = checked_result(one_of_seven + dropping + kind);
    REQUIRE(result.succeeded());
    CHECK(result.rounds == 8);
    CHECK(result.per_round.front().seconds >= 3);
    CHECK(rounds_that_waited(result) == 1);
    CHECK(result.per_round.back().silent == 1);
    REQUIRE(result.warnings.size() == 1);
    CHECK(result.warnings[0].starts_with("round 1 went on without node 6,"));
  }
}

TEST_CASE("silent: the model is that of a quorum which leaves out the same node") {
  const auto star = one_of_seven + dropping + "topology.kind=star; ";
  CHECK(checked_result(star).model_hash == checked_result(star + "rounds.quorum=0.8").model_hash);
}

TEST_CASE("silent: shards do not change the model") {
  const auto mesh = one_of_seven + dropping + "topology.kind=mesh; aggregation.rule=trimmed_mean; ";
  CHECK(checked_result(mesh + "exchange.shards=on").model_hash ==
        checked_result(mesh + "exchange.shards=off").model_hash);
}

TEST_CASE("silent: in gossip the waiting ends once each node has found out") {
  const auto result =
      checked_result("swarm.nodes=7; rounds.max=60; rounds.deadline=1s; aggregation.byzantine=1; " +
                     dropping + "topology.kind=gossip; topology.fanout=3");
  REQUIRE(result.succeeded());
  CHECK(rounds_that_waited(result) <= 6 * 3);  // three deadlines for each of the others
  for (std::size_t r = 45; r < 60; ++r) CHECK(result.per_round.at(r).seconds < 1);
}

TEST_CASE("silent: the root of a hierarchy outwaits the aggregator of a silent node") {
  const auto result = checked_result(
      "swarm.nodes=12; rounds.max=5; rounds.deadline=1s; aggregation.byzantine=1; " + dropping +
      "topology.kind=hierarchical; topology.branching=4; links.emulate.latency=10ms");
  REQUIRE(result.succeeded());
  CHECK(rounds_that_waited(result) == 1);
  for (const auto& round : result.per_round) CHECK(round.accepted == 3);
}

TEST_CASE("silent: a node that sends again is waited for again") {
  for (const char* kind : {"star", "mesh"}) {
    INFO(std::string(kind));
    const auto result = checked_result(
        one_of_seven + "faults.absences=[{node: 2, from: 2, until: 4}]; " +
        "faults.work=10ms; faults.slow=3; faults.slow_factor=1.5; topology.kind=" + kind);
    REQUIRE(result.succeeded());
    CHECK(result.per_round[1].silent == 1);
    CHECK(result.per_round.back().silent == 0);
    CHECK(result.per_round.back().accepted == result.per_round.front().accepted);
  }
}

TEST_CASE("silent: a node that is cut off, or has failed for good, does not end the run") {
  const auto cut = checked_result(
      one_of_seven + "topology.kind=mesh; " +
      "links.emulate.partitions=[{start: 0s, end: 1h, groups: [[0, 1, 2, 3, 4, 5], [6]]}]");
  CHECK(cut.succeeded());
  const auto healthy = checked_result(one_of_seven + dropping + "topology.kind=mesh");
  CHECK(cut.model_hash == healthy.model_hash);

  const auto failed = actors::run_scenario(
      written_scenario(one_of_seven + "topology.kind=star; supervision.restarts_max=0; " +
                       "faults.crashes=[{node: 1, round: 2}]"));
  CHECK(failed.results.at(0).succeeded());
  CHECK(failed.results.at(0).warnings.at(0).starts_with("node 1 failed permanently"));
}

TEST_CASE("silent: hosts go on without a connected host that sends nothing, with one model") {
  for (const char* kind : {"star", "mesh"}) {
    INFO(std::string(kind));
    const auto history = actors::run_scenario(
        written_scenario(one_of_seven + dropping + "topology.kind=" + kind, {3, 3, 1}));
    CHECK(history.results.size() == 3);
    for (const auto& result : history.results) {
      if (result.host == "c") continue;
      CHECK(result.succeeded());
      CHECK(result.model_hash == history.results[0].model_hash);
    }
  }
}

TEST_CASE("silent: hosts begin without one that never comes, if it has at most f nodes") {
  const auto finishing = [](const std::string& settings, const std::vector<std::size_t>& nodes) {
    auto drawn = written_scenario(one_of_seven + settings, nodes);
    drawn.host_faults = {{actors::host_fault::kind::kill, 2, 0ms}};
    return std::ranges::count_if(actors::run_scenario(drawn).results, &run_result::succeeded);
  };
  for (const std::string kind : {"topology.kind=star", "topology.kind=mesh"}) {
    INFO(std::string(kind));
    CHECK(finishing(kind, {3, 3, 1}) == 2);
    CHECK(finishing(kind, {3, 2, 2}) == 0);
    CHECK(finishing(kind + "; rounds.quorum=1", {3, 3, 1}) == 0);
  }
}

TEST_CASE("silent: the run ends where the bound would not hold, or the user has set a quorum") {
  const auto ends = [](const std::string& settings, const char* hint) {
    for (const char* kind : {"star", "mesh"}) {
      INFO(settings, " ", std::string(kind));
      const auto result =
          checked_result(settings + "; adversaries.attack=drop; topology.kind=" + kind);
      CHECK(result.stopped_by == stop_reason::quorum_lost);
      CHECK(result.detail.find(hint) != std::string::npos);
    }
  };
  ends(one_of_seven + "adversaries.count=2", "at most aggregation.byzantine");
  ends("swarm.nodes=5; aggregation.byzantine=2; adversaries.count=1", "enough updates remain");
  ends("swarm.nodes=5; aggregation.rule=krum; aggregation.byzantine=1; adversaries.count=1",
       "enough updates remain");
  ends(one_of_seven + "adversaries.count=1; rounds.quorum=1", "remove rounds.quorum");
  ends("swarm.nodes=7; adversaries.count=1", "found no quorum");
}

TEST_CASE("silent: QuorumToClose notices a round that spares a node without having waited") {
  auto history = actors::run_scenario(written_scenario(one_of_seven + "topology.kind=star"));
  for (auto& event : history.events) {
    auto* report = std::get_if<actors::member_report>(&event.what);
    if (report != nullptr && report->accepted > 0) report->missing = {{6}};
  }
  actors::invariant_checks checks;
  actors::check_history(history, checks);
  CHECK(checks.violated(actors::invariant::quorum_to_close));
}

TEST_CASE("silent: a swarm file that Starling writes sets no quorum or deadline of its own") {
  const auto rounds_after_writing = [](const std::string& text) {
    const auto written = deploy::to_yaml(deploy::read_swarm_text(text, "", ".").value().options);
    return deploy::read_swarm_text(written, "", ".").value().options.rounds;
  };
  const auto unset = rounds_after_writing("aggregation: {byzantine: 1}");
  CHECK(unset.spares_silent_senders());
  CHECK_FALSE(unset.deadline_given);
  const auto set =
      rounds_after_writing("aggregation: {byzantine: 1}\nrounds: {quorum: 1, deadline: 2s}");
  CHECK_FALSE(set.spares_silent_senders());
  CHECK(set.deadline_given);
}
