// What seeds stand for. tests/integration/simulate_test.py runs a few hundred of them.

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/simulator/invariants/run_invariants.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/simulate/small_swarm_reader.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

actors::scenario scenario_with(std::string_view settings) {
  return {
      .options =
          deploy::small_swarm_reader().read(actors::merge_settings({settings}).value()).value()};
}

}  // namespace

TEST_CASE("simulator: the swarm file of a seed gives the trace of that seed") {
  int compared = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    const auto drawn = actors::draw_scenario(seed, deploy::small_swarm_reader());
    auto from_file = drawn;
    const auto read = deploy::read_swarm_text(deploy::swarm_file_of(drawn), "seed", ".");
    REQUIRE_MESSAGE(read, to_string(read.error()));
    from_file.options = read->options;
    if (drawn.on_hosts() || drawn.options.secure_aggregation.enabled) continue;  // slow
    CHECK(trace_of(actors::run_scenario(from_file)) == trace_of(actors::run_scenario(drawn)));
    ++compared;
  }
  CHECK(compared >= 5);
}

TEST_CASE("simulator: a swarm file names the faults that it cannot express") {
  auto drawn = scenario_with("topology.kind=star");
  drawn.seed = 9;
  drawn.options.hosts.list = {{"a", "", 3}, {"b", "", 4}};
  drawn.message_crashes = {{{2}, 5}};
  drawn.host_faults = {{actors::host_fault::kind::suspend, 1, 30ms, 400ms}};
  CHECK(faults_of(drawn) == std::vector<std::string>{"crash_on_message", "host_suspend"});
  CHECK(deploy::swarm_file_of(drawn).find(
            "# Not in this file: crash_on_message: node 2 at its message 5\n"
            "# Not in this file: host_suspend: host b at 30ms for 400ms\n") != std::string::npos);
}

TEST_CASE("simulator: both kinds of injected crash restart a node, and are no failure") {
  auto drawn = scenario_with("topology.kind=mesh; faults.crashes=[{node: 2, round: 2}]");
  drawn.message_crashes = {{{4}, 20}};
  const auto history = actors::run_scenario(drawn);
  REQUIRE(history.results.size() == 1);
  CHECK(history.results[0].restarts == 2);
  CHECK_FALSE(actors::simulate_scenario(drawn).failed());
}

TEST_CASE("simulator: a leaf that has signed its epsilon does not train for a restarted root") {
  // Of the nine nodes, the root's host has four. It restarts after the fifth and last round.
  auto drawn = actors::draw_scenario(72103493, deploy::small_swarm_reader());
  drawn.options.hosts.continue_with = host_rule::quorum;  // or the leaves would wait for the root
  drawn.options.checkpoint.automatic = false;
  drawn.host_faults.pop_back();
  const auto history = actors::run_scenario(drawn);
  REQUIRE(history.results.size() == 2);
  CHECK(history.results[0].succeeded());
  CHECK_FALSE(history.results[1].succeeded());
  std::map<std::uint64_t, std::vector<messages::tensor>> updates;
  for (const auto& event : history.events) {
    const auto* sent = std::get_if<actors::run_history::sent>(&event.what);
    if (sent == nullptr) continue;
    if (const auto* update = std::get_if<messages::model_update>(&sent->message.what))
      updates[sent->message.from.value].push_back(update->parameters);
  }
  // Nodes that rest return the model as it came.
  CHECK_FALSE(std::ranges::equal(updates.at(4).front().bytes(), updates.at(5).front().bytes()));
  CHECK(std::ranges::equal(updates.at(4).back().bytes(), updates.at(5).back().bytes()));
}

TEST_CASE("simulator: a real run that waits for ever violates Termination") {
  const auto report = actors::simulate_scenario(
      scenario_with("topology.kind=star; rounds.deadline=0s; links.emulate.loss=0.5"));
  CHECK(report.checks.violated(actors::invariant::termination));
}

TEST_CASE("simulator: an actor fails in each seed, and a result without a warning is a violation") {
  auto drawn = scenario_with("topology.kind=ring");
  for (drawn.seed = 1; drawn.seed <= 6; ++drawn.seed) {
    const auto report = actors::simulate_scenario(drawn);
    CHECK_FALSE(report.failed());
    CHECK(report.checks.count(actors::invariant::failure_is_reported) == 1);
  }
  actors::invariant_checks checks;
  const auto calm = actors::run_scenario(drawn);
  actors::check_failure(calm, calm, "a link throws", checks);
  CHECK(checks.violated(actors::invariant::failure_is_reported));
}

TEST_CASE("simulator: a real run violates the invariants of a stricter swarm") {
  auto history = actors::run_scenario(
      scenario_with("topology.kind=star; rounds.quorum=0.5; faults.work=10ms; faults.slow=2"));
  actors::invariant_checks checks;
  actors::check_history(history, checks);
  CHECK(checks.violations.empty());
  history.options.rounds.quorum = 1;
  actors::check_history(history, checks);
  CHECK(checks.violated(actors::invariant::quorum_to_close));
}

TEST_CASE("simulator: member-level privacy passes the check that precedes a run, and is charged") {
  const auto drawn = scenario_with(
      "topology.kind=star; privacy.epsilon=1000; privacy.noise_multiplier=0.5; "
      "privacy.danger_seeded_noise=true; privacy.unit=member");
  const auto ready = actors::prepare(drawn.options);
  CHECK_NOTHROW(actors::check_compatibility({ready.run, {}, {}}));
  const auto report = actors::simulate_scenario(drawn);
  CHECK_FALSE(report.failed());
  CHECK(report.checks.count(actors::invariant::epsilon_never_falls) == drawn.options.rounds.max);
}

TEST_CASE("an asynchronous peer with nothing of its own to combine ends when nobody sends more") {
  auto drawn = scenario_with(
      "topology.kind=ring; rounds.mode=asynchronous; population.retire=[{node: 0, round: 2}]");
  drawn.options.emulate.partitions = {{0s, 1h, {{messages::node_id{0}}}}};
  const auto report = actors::simulate_scenario(drawn);
  CHECK_FALSE(report.failed());
  CHECK(report.outcome == "rounds_done");
}

TEST_CASE("a vote that loses its quorum to absences in the last round ends the run") {
  const auto report = actors::simulate_scenario(
      scenario_with("topology.kind=mesh; coordination.mode=vote; swarm.nodes=4; rounds.max=2; "
                    "faults.absences=[{node: 0, from: 2, until: 8}, {node: 2, from: 2, until: 8}, "
                    "{node: 3, from: 1, until: 2}]"));
  CHECK_FALSE(report.failed());
  CHECK(report.outcome == "quorum_lost");
}

TEST_CASE("voters that may never agree do not begin a new run") {
  const auto check = [](const std::string& settings) {
    actors::require_progress(actors::prepare(scenario_with(settings).options).run);
  };
  const std::string vote = "topology.kind=mesh; coordination.mode=vote; rounds.quorum=";
  CHECK_NOTHROW(check(vote + "0.6"));
  CHECK_THROWS_WITH(check(vote + "0.5"), doctest::Contains("no update in common"));
  CHECK_NOTHROW(check(vote + "1; server.kind=momentum"));
  CHECK_THROWS_WITH(check(vote + "0.9; server.kind=momentum"), doctest::Contains("optimizers"));
}

TEST_CASE("simulator: seeds with rare coincidences of faults pass") {
  for (const std::uint64_t seed :
       {4000689U,   4012736U,   4014235U,   6013268U,   6005132U,   6005456U,   6006133U,
        7000942U,   7001366U,   7010677U,   9001140U,   9001975U,   9002372U,   10002036U,
        21001006U,  21001749U,  22011608U,  22013241U,  22015042U,  23002428U,  24004211U,
        24007262U,  25000087U,  26004375U,  26010184U,  28000909U,  28004635U,  28010159U,
        29019612U,  30018052U,  31001912U,  32003787U,  33010090U,  34000036U,  72102870U,
        72103493U,  72105567U,  72106316U,  72107045U,  72200513U,  72206903U,  72304483U,
        860968U,    863807U,    870834U,    872206U,    890718U,    893670U,    894005U,
        894723U,    903633U,    901474U,    901917U,    910264U,    910821U,    270120444U,
        270122518U, 270123126U, 270125448U, 270140387U, 270141541U, 270162963U, 270200606U,
        270200896U, 270203418U, 270204674U, 270207009U, 270607164U, 270608757U, 270609154U,
        270900356U, 770000731U, 920000738U, 921000847U}) {
    const auto report =
        actors::simulate_scenario(actors::draw_scenario(seed, deploy::small_swarm_reader()));
    CHECK_MESSAGE(report.checks.violations.empty(), seed);
  }
}

TEST_CASE("voters without a common update agree once the late updates have come") {
  auto drawn = written_scenario(  // only a stored run can have this quorum
      "swarm.nodes=9; swarm.seed=849271846; topology.kind=mesh; coordination.mode=vote; "
      "rounds.quorum=0.3; rounds.deadline=274ms; rounds.deadlines_missed_max=1; "
      "rounds.sample=0.85; strategy.schedule=cosine; faults.work=22ms",
      {4, 5});
  const auto result = actors::run_scenario(drawn).results.at(0);
  CHECK(result.succeeded());
  CHECK(std::ranges::any_of(result.per_round, [](const auto& one) { return one.term >= 3; }));
  drawn.options.rounds.quorum = 0.7;
  CHECK(actors::run_scenario(drawn).results.at(0).succeeded());
}

TEST_CASE("a vote outlasts an absent leader, however short the deadlines are") {
  const auto history = actors::run_scenario(
      scenario_with("topology.kind=mesh; coordination.mode=vote; rounds.quorum=0.7; "
                    "rounds.deadline=50ms; faults.absences=[{node: 3, from: 2, until: 4}]"));
  CHECK(history.results.at(0).succeeded());
}

TEST_CASE("simulator: honest hosts reject a corrupted model that too few nodes vouch for") {
  // Host a has no model at the end, b is gone, c has the liar, and d is a guest.
  auto drawn = written_scenario(
      "topology.kind=mesh; swarm.nodes=6; aggregation.byzantine=1; rounds.quorum=0.48; "
      "adversaries.nodes=[3]; adversaries.claims=[model]; "
      "faults.absences=[{node: 0, from: 2, until: 7}]",
      {1, 1, 2, 2});
  drawn.options.hosts.list[3] = {"d", "", 2, "invited by a"};
  drawn.host_faults = {{actors::host_fault::kind::kill, 1, std::chrono::milliseconds(75)}};
  const auto history = actors::run_scenario(drawn);
  std::set<std::string> rejecting;
  for (const auto& result : history.results) {
    if (result.stopped_by == stop_reason::no_agreement) rejecting.insert(result.host);
  }
  CHECK(rejecting == std::set<std::string>{"a", "d"});
}
