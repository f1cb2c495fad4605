#include <doctest/doctest.h>

#include "actors/simulator/invariants/promise_invariants.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "tests/simulation/written_scenario.hpp"

namespace {

using namespace starling;
using namespace std::chrono_literals;
using fault = actors::host_fault::kind;

constexpr double large_bytes = 4 * (1500.0 * 1500 + 28 * 1500 + 10);

/// A model of 8.7 MiB, default timing, and 1 MB/s.
actors::scenario over_slow_links(const std::string& settings,
                                 const std::vector<std::size_t>& hosts = {1, 1}) {
  auto drawn = written_scenario(
      "swarm.nodes=2; model.layers=[16, 1500, 1500, 10]; strategy.local_steps=1; "
      "evaluation.every=0; rounds.max=2; " +
          settings,
      hosts);
  drawn.options.rounds.deadline = round_options{}.deadline;
  drawn.options.rounds.deadline_given = false;
  drawn.sites.assign(hosts.size(), {1'000'000, 25ms});
  drawn.audit_logs = true;
  for (auto& host : drawn.options.hosts.list) host.address = "192.0.2.1:7600";
  return drawn;
}

run_result result_of_a(const actors::scenario& drawn) {
  const auto history = actors::run_scenario(drawn);
  REQUIRE(history.results.size() == drawn.options.hosts.list.size());
  CHECK(history.accusations.empty());
  for (const auto& one : history.results) CHECK_MESSAGE(one.succeeded(), one.detail);
  return *std::ranges::find(history.results, "a", &run_result::host);
}

double models_sent(const run_result& result) {
  return static_cast<double>(result.between_hosts.at("bytes_sent")) / large_bytes;
}

TEST_CASE("a star returns the mean while the updates still arrive") {
  const auto whole = result_of_a(over_slow_links("topology.kind=star; exchange.shards=off"));
  const auto overlapped =
      result_of_a(over_slow_links("topology.kind=star; exchange.send_ahead=true"));
  CHECK(overlapped.model_hash == whole.model_hash);
  CHECK(whole.per_round.at(1).seconds < 1.05 * 2 * large_bytes / 1e6);
  CHECK(overlapped.per_round.at(1).seconds < 0.65 * whole.per_round.at(1).seconds);
  CHECK(models_sent(overlapped) < 2.05);
  const auto by_default = result_of_a(over_slow_links("topology.kind=star"));
  CHECK(by_default.per_round.at(1).seconds > 2 * large_bytes / 1e6);  // nothing returns early
}

TEST_CASE("a star warns if it drops a node whose ranges it has begun to return") {
  auto drawn = over_slow_links("topology.kind=star");
  const auto warns = [&] {
    const auto results = actors::run_scenario(drawn).results;
    const auto root = std::ranges::find(results, "a", &run_result::host);
    REQUIRE(root != results.end());
    return std::ranges::any_of(
        root->warnings, [](const auto& one) { return one.starts_with("a node dropped out"); });
  };
  drawn.options.exchange.send_ahead = true;
  CHECK_FALSE(warns());
  drawn.host_faults = {{fault::partition, 1, 15s, 60s}};
  CHECK(warns());
  drawn.options.exchange = {};
  CHECK_FALSE(warns());
}

TEST_CASE("a backup root with nodes gets each model once") {
  auto drawn = over_slow_links("topology.kind=star", {0, 1, 1});
  drawn.options.hosts.backup_roots = {"b"};
  CHECK(models_sent(result_of_a(drawn)) < 4.1);
}

TEST_CASE("a transfer continues after a reconnection") {
  for (const std::string how :
       {"topology.kind=star", "topology.kind=star; exchange.shards=off", "topology.kind=mesh"}) {
    CAPTURE(how);
    auto drawn = over_slow_links(how);
    const auto undisturbed = result_of_a(drawn);
    drawn.host_faults = {{fault::partition, 1, 8s, 6s}};
    const auto cut = result_of_a(drawn);
    CHECK(cut.between_hosts.at("connections") == 2);
    CHECK(cut.model_hash == undisturbed.model_hash);
    CHECK(cut.seconds < undisturbed.seconds + 6 + 5);  // starting again would cost 8 s
  }
}

TEST_CASE("a host that is cut off while the run ends still gets the model") {
  for (const std::string kind : {"star", "mesh"}) {
    auto drawn = written_scenario("swarm.nodes=3; topology.kind=" + kind, {1, 1, 1});
    drawn.options.rounds = {.max = 1};
    drawn.options.faults.work = 2ms;
    for (auto at = 8ms; at < 20ms; ++at) {
      INFO(kind, " ", at.count());
      drawn.host_faults = {{fault::partition, 2, at, 6s}};
      CHECK(result_of_a(drawn).agreed.value().record.sites[2].state == "finished");
    }
  }
}

TEST_CASE("the final model arrives after a reconnection") {
  auto drawn = over_slow_links("topology.kind=star; exchange.shards=off");
  drawn.options.rounds.max = 1;
  drawn.host_faults = {{fault::partition, 1, 14s, 7s}};
  CHECK(result_of_a(drawn).agreed.value().signatures.size() == 2);
  drawn.host_faults.push_back({fault::partition, 1, 30s, 7s});
  CHECK(result_of_a(drawn).agreed.value().signatures.size() == 2);
}

TEST_CASE("the default deadline waits when a fast link becomes slow, but not for ever") {
  auto drawn = over_slow_links("topology.kind=star");
  drawn.options.faults.work = 1s;
  drawn.sites = {{}, {.later_bytes_per_second = 32'000, .changes_at = 1800ms}};
  const auto last = result_of_a(drawn).per_round.at(1);
  CHECK(last.accepted == 2);
  CHECK(last.seconds > 200);
  drawn.sites[1].later_bytes_per_second = 1000;
  const auto failed = actors::run_scenario(drawn).results.at(0);
  CHECK(failed.detail.ends_with("missing: node 1 (host b)"));
  CHECK(failed.seconds < 400);
}

TEST_CASE("a model that is too small for chunks is not repeated while it is under way") {
  auto drawn =
      written_scenario("topology.kind=star; swarm.nodes=2; model.layers=[16, 500, 10]", {1, 1});
  drawn.options.rounds = {.max = 4};
  drawn.sites.assign(2, {16'000, 25ms});
  const double up_and_down = 2 * 4 * (27 * 500 + 10) / 16'000.0;
  CHECK(result_of_a(drawn).per_round.at(3).seconds < 1.15 * up_and_down);
}

TEST_CASE("hosts whose rounds have outrun the link do not succeed with different models") {
  for (const bool asynchronous : {true, false}) {
    CAPTURE(asynchronous);
    auto drawn =
        written_scenario("topology.kind=mesh; swarm.nodes=2; model.layers=[16, 640, 10]", {1, 1});
    drawn.options.rounds = {.max = 40};
    drawn.options.rounds.quorum = 0.5;
    if (asynchronous) drawn.options.rounds.mode = round_mode::asynchronous;
    drawn.sites.assign(2, {16'000, 25ms});
    const auto agreed = result_of_a(drawn);
    CHECK(agreed.agreed.value().signatures.size() == 2);
    CHECK(agreed.warnings.at(0).starts_with(
        "no other host that finished has used any update of: a, b"));

    drawn.options.rounds.deadline_given = true;  // so nobody waits for the backlog
    drawn.tamper = [](actors::plan& run) { run.options.rounds.max -= run.home->here(); };
    const auto results = actors::run_scenario(drawn).results;
    REQUIRE(results.size() == 2);
    for (const auto& one : results)
      CHECK(one.stopped_by ==
            (one.host == "a" ? stop_reason::rounds_done : stop_reason::no_agreement));
  }
}

TEST_CASE("after the loss of a host, a round still has the updates that its rule needs") {
  for (const std::string kind : {"star", "mesh"}) {
    CAPTURE(kind);
    auto drawn = written_scenario("topology.kind=" + kind +
                                      "; swarm.nodes=7; rounds.quorum=0.7; rounds.max=12; "
                                      "aggregation.rule=krum; aggregation.byzantine=1",
                                  {2, 2, 1, 2});
    drawn.sites = {{}, {}, {1'000'000, 100ms}, {}};
    drawn.host_faults = {{fault::kill, 3, 1s}};
    const auto results = actors::run_scenario(drawn).results;
    const auto first = std::ranges::find(results, "a", &run_result::host);
    REQUIRE(first != results.end());
    REQUIRE_MESSAGE(first->succeeded(), first->detail);
    CHECK(first->per_round.back().accepted == (kind == "star" ? 5 : 2 * 5));
  }
}

TEST_CASE("hosts that the rule needs are awaited as soon as they have restarted") {
  for (const std::string kind : {"star", "mesh"}) {
    for (const auto away : {500ms, 6000ms}) {
      INFO(kind, " ", away.count());
      auto drawn = written_scenario("topology.kind=" + kind +
                                        "; swarm.nodes=4; aggregation.rule=median; "
                                        "aggregation.byzantine=1",
                                    {1, 1, 1, 1});
      drawn.options.rounds = {.max = 60};
      drawn.options.faults.work = 20ms;
      drawn.sites.assign(4, {1'000'000, 20ms});
      drawn.host_faults = {{fault::restart, 2, 1s, away}, {fault::restart, 3, 1s, away}};
      for (const auto& round : result_of_a(drawn).per_round) CHECK(round.failed == 0);
    }
  }
}

TEST_CASE("a slow host rejoins rounds that have outrun its link" * doctest::test_suite("slow")) {
  for (const std::string kind : {"star", "mesh"}) {
    CAPTURE(kind);
    auto drawn =
        written_scenario("swarm.nodes=4; evaluation.every=0; topology.kind=" + kind, {1, 1, 1, 1});
    drawn.options.rounds = {.max = 1500};
    drawn.options.faults.work = 3ms;
    drawn.sites = {{}, {}, {}, {8000, 100ms}};
    drawn.host_faults = {{fault::partition, 3, 5s, 8s}};
    const auto result = result_of_a(drawn);
    CHECK(result.agreed.value().signatures.size() == 4);
    CHECK(result.agreed.value().record.sites[3].rounds > 100);
    CHECK(std::ranges::max(result.per_round, {}, &round_report::seconds).seconds < 30);
  }
}

TEST_CASE("a backup root that trickles does not outlast a deadline of the user's") {
  auto drawn = written_scenario(
      "topology.kind=star; swarm.nodes=3; model.layers=[16, 2000, 10]; rounds.quorum=0.6; "
      "rounds.max=6",
      {1, 1, 1});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.sites = {{}, {.later_bytes_per_second = 1000, .changes_at = 60ms}};
  const auto results = actors::run_scenario(drawn).results;
  const auto root = std::ranges::find(results, "a", &run_result::host);
  REQUIRE(root != results.end());
  CHECK(root->succeeded());
  CHECK(root->seconds < 60);
}

TEST_CASE("a deadline of the user's passes while a transfer makes progress") {
  auto drawn = over_slow_links("topology.kind=star; exchange.shards=off");
  drawn.sites[1].bytes_per_second = 100'000;
  drawn.options.rounds.deadline_given = true;
  CHECK(actors::run_scenario(drawn).results.at(0).stopped_by == stop_reason::quorum_lost);
}

TEST_CASE("a host that restarts at once costs the others one round at most") {
  for (const std::string kind : {"mesh", "star"}) {
    for (const auto at : {4100ms, 4500ms, 4900ms}) {
      INFO(kind, " ", at.count());
      auto drawn =
          written_scenario("swarm.nodes=4; rounds.max=12; topology.kind=" + kind, {1, 1, 1, 1});
      drawn.options.rounds = {.max = 12};
      drawn.options.faults.work = 1s;
      drawn.host_faults = {{fault::restart, 1, at, 100ms}};
      const auto result = result_of_a(drawn);
      CHECK(result.seconds < 13.1);
      CHECK(result.per_round.back().accepted == 4);
    }
  }
}

TEST_CASE("a host behind a gateway does not greet each of many others") {
  auto drawn = written_scenario("topology.kind=star; swarm.nodes=34; rounds.max=2",
                                std::vector<std::size_t>(34, 1));
  auto& hosts = drawn.options.hosts.list;
  hosts[0].role = host_role::gateway;
  for (auto& leaf : std::span(hosts).subspan(1)) leaf.gateway = "a";
  const auto result = result_of_a(drawn);
  CHECK(result.per_round.back().accepted == 34);
  CHECK(result.between_hosts.at("frames_sent") < 6 * 34 * 34);
}

TEST_CASE("guests reach each other through a permanent host") {
  auto drawn = written_scenario("topology.kind=mesh; swarm.nodes=4; rounds.max=40", {2, 1, 1});
  for (auto& seat : std::span(drawn.options.hosts.list).last(2))
    seat = {seat.name, "", 1, "invited by a"};
  const auto results = actors::run_scenario(drawn).results;
  REQUIRE(results.size() == 3);
  for (const auto& one : results) CHECK(one.between_hosts.at("connections") == 2);
}

TEST_CASE("a liar is banned, and the same ban of an honest host violates NoFalseAccusation") {
  auto drawn = written_scenario("topology.kind=star; adversaries.count=1; adversaries.attack=nan",
                                {3, 3, 1});
  drawn.options.hosts.ban_after = 1;
  auto history = actors::run_scenario(drawn);
  CHECK(history.accusations == std::vector<std::string>{"c: is banned: non_finite, 1 times"});
  for (const bool honest : {false, true}) {
    if (honest) history.options.adversaries = {};
    actors::invariant_checks checks;
    actors::check_promises(history, {}, checks);
    CHECK(checks.violated(actors::invariant::no_false_accusation) == honest);
  }
}

}  // namespace
