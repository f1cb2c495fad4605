#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/simulator/hosts/simulated_hosts.hpp"
#include "actors/simulator/invariants/run_invariants.hpp"
#include "tests/actors/small_swarm.hpp"

// What a swarm of hosts does when one of them sleeps, is cut off, dies or leaves.

namespace {

using namespace small_swarm;
using namespace std::chrono_literals;

/// Hosts a, b and c with two nodes each.
class three_hosts {
 public:
  explicit three_hosts(topology::options who = topology::mesh{}, std::uint64_t rounds = 100'000,
                       actors::simulated_hosts::network_options network = {},
                       std::vector<std::string> backup_roots = {})
      : who_(std::move(who)),
        rounds_(rounds),
        backup_roots_(std::move(backup_roots)),
        recorder_(plan_for(0)),
        hosts([this](std::size_t host, const auto&) { return plan_for(host); }, network,
              recorder_) {}

  [[nodiscard]] std::uint64_t round(std::size_t host) { return hosts.process(host).round(); }
  [[nodiscard]] const actors::attendance& others(std::size_t host) {
    return hosts.process(host).others();
  }
  [[nodiscard]] const std::vector<std::string>& said(std::size_t host) {
    return hosts.process(host).notices();
  }
  [[nodiscard]] const actors::run_history& history() { return recorder_.history(); }
  [[nodiscard]] bool lost_a_quorum() {
    return std::ranges::any_of(history().events, [](const auto& event) {
      const auto* report = std::get_if<member_report>(&event.what);
      return report != nullptr && report->what == member_report::kind::quorum_lost;
    });
  }

 private:
  [[nodiscard]] actors::plan plan_for(std::size_t host) const {
    auto run = std::move(*plan_of(who_, 6, rounds_));
    auto& o = run.options;
    o.faults.work = 50ms;
    o.hosts.backup_roots = backup_roots_;
    o.evaluation.every = 0;
    for (const char* name : {"a", "b", "c"}) {
      const auto keys = actors::simulated_identity(o.seed, o.hosts.list.size());
      o.hosts.list.push_back({name, "127.0.0.1:7600", 2, messages::to_hex(keys.id().bytes())});
    }
    run.home =
        std::make_shared<const actors::residence>(o.hosts.list, host, 6, run.graph->aggregators());
    if (!backup_roots_.empty()) {
      const auto keys =
          std::make_shared<const messages::identity>(actors::simulated_identity(o.seed, host));
      run.agreement = std::make_shared<const actors::agreement_terms>(
          actors::agreement_terms{"", "", {keys, &keys->signing()}});
    }
    return run;
  }

  topology::options who_;
  std::uint64_t rounds_;
  std::vector<std::string> backup_roots_;
  actors::history_recorder recorder_;

 public:
  actors::simulated_hosts hosts;
};

/// Whether a host closes ten more rounds soon.
bool goes_on(three_hosts& swarm, std::size_t host) {
  const auto before = swarm.round(host);
  return swarm.hosts.run_until([&] { return swarm.round(host) >= before + 10; }, 3s);
}

std::vector<topology::options> peers() {
  return {topology::mesh{}, topology::gossip{.fanout = 2}, topology::ring{}};
}

TEST_CASE(
    "with backup roots, only a candidate may send as the root, and nobody as another's node") {
  three_hosts swarm(topology::star{}, 100'000, {}, {"b"});
  swarm.hosts.run_for(2s);
  const auto rejected_after = [&](std::size_t host, std::uint32_t from, std::uint32_t to) {
    swarm.hosts.process(host).to_courier(
        0, messages::letter{{from}, {to}, messages::request_update{}});
    swarm.hosts.run_for(100ms);
    return swarm.hosts.process(0).counters().misaddressed.load();
  };
  constexpr std::uint32_t root = 6;
  CHECK(rejected_after(1, root, 0) == 0);
  CHECK(rejected_after(2, root, 0) == 1);
  CHECK(rejected_after(1, 4, root) == 2);
}

TEST_CASE("a host whose clock jumps is disconnected with that reason, and returns") {
  three_hosts swarm;
  swarm.hosts.run_for(2s);
  swarm.hosts.machine(2).move_clock(90s);
  swarm.hosts.run_for(15s);
  CHECK(std::ranges::count(swarm.said(0), "c: is not heard: a clock has been changed") == 1);
  CHECK(goes_on(swarm, 0));
  swarm.hosts.machine(2).move_clock(-90s);
  swarm.hosts.run_for(15s);
  CHECK(goes_on(swarm, 2));
}

}  // namespace

TEST_CASE("nobody waits for long for a host that was killed") {
  for (const auto& graph : peers()) {
    three_hosts swarm(graph);
    CHECK(goes_on(swarm, 0));
    swarm.hosts.kill(1);
    CHECK(swarm.hosts.run_until([&] { return swarm.others(0).gone(1) && swarm.others(2).gone(1); },
                                3s));
    CHECK(goes_on(swarm, 0));
    CHECK(goes_on(swarm, 2));
    CHECK_FALSE(swarm.lost_a_quorum());
    REQUIRE(swarm.said(0).size() == 2);
    CHECK(swarm.said(0)[0] == "b: no connection; its nodes are waited for, 2.5 s at most");
    CHECK(swarm.said(0)[1] == "b: is gone; its nodes are no longer awaited");
  }
}

TEST_CASE("when a host has said goodbye the others go on at once, the last one alone") {
  three_hosts swarm;
  CHECK(goes_on(swarm, 0));
  swarm.hosts.process(1).interrupt();
  CHECK(goes_on(swarm, 0));
  swarm.hosts.process(0).interrupt();
  CHECK(goes_on(swarm, 2));
  CHECK_FALSE(swarm.others(2).held());
  CHECK(swarm.said(2) == std::vector<std::string>{"b: has left; its nodes are no longer awaited",
                                                  "a: has left; its nodes are no longer awaited"});
}

TEST_CASE("a host that has slept skips to the present round, and nobody stands still for it") {
  for (const auto& graph : peers()) {
    for (const auto asleep : {1s, 4s, 6s, 8s, 10s, 40s}) {
      for (const bool cable : {false, true}) {
        three_hosts swarm(graph);
        CHECK(goes_on(swarm, 0));
        cable ? swarm.hosts.cut(1) : swarm.hosts.suspend(1);
        swarm.hosts.run_for(asleep);
        cable ? swarm.hosts.heal(1) : swarm.hosts.wake(1);
        INFO("topology " << graph.index() << ", asleep for " << asleep.count() << " s, cable "
                         << cable << ", rounds " << swarm.round(0) << " and " << swarm.round(1));
        const auto present = [&] {
          return swarm.round(1) + 2 >= swarm.round(0) && !swarm.others(0).gone(1) &&
                 !swarm.others(2).gone(1);
        };
        CHECK(swarm.hosts.run_until(present, 5s));
        for (std::size_t i = 0; i < 3; ++i) CHECK(goes_on(swarm, i));
        CHECK_FALSE(swarm.lost_a_quorum());
      }
    }
  }
}

TEST_CASE("one host of three waits for the others for a while, and then gives up") {
  three_hosts swarm;
  CHECK(goes_on(swarm, 0));
  swarm.hosts.kill(0);
  swarm.hosts.cut(1);
  CHECK(swarm.hosts.run_until([&] { return swarm.others(2).held(); }, 10s));
  const auto round = swarm.round(2);
  SUBCASE("one comes back") {
    swarm.hosts.run_for(50s);
    CHECK(swarm.round(2) == round);
    swarm.hosts.heal(1);
    CHECK(swarm.hosts.run_until([&] { return !swarm.others(2).held(); }, 3s));
    CHECK(goes_on(swarm, 1));
    CHECK(goes_on(swarm, 2));
    CHECK(swarm.others(2).given_up().empty());
  }
  SUBCASE("none does") {
    swarm.hosts.run_for(61s);
    CHECK(swarm.round(2) == round);
    CHECK(swarm.others(2).given_up() == "cannot continue without a, b, gone for 60 s");
  }
  CHECK_FALSE(swarm.lost_a_quorum());
}

TEST_CASE("a host that restarts rejoins, and accepts no envelope of its earlier process") {
  for (const topology::options& graph :
       std::vector<topology::options>{topology::mesh{}, topology::star{}}) {
    three_hosts swarm(graph, 60, {.replay_rate = 1});
    CHECK(goes_on(swarm, 0));
    swarm.hosts.kill(1);
    swarm.hosts.run_for(100ms);
    swarm.hosts.restart(1, false);
    REQUIRE(swarm.hosts.run_until([&] { return !swarm.hosts.any_running(); }, 60s));
    REQUIRE(swarm.history().results.size() == 3);
    for (const auto& result : swarm.history().results) {
      CHECK(result.stopped_by == stop_reason::rounds_done);
    }
    CHECK_FALSE(std::ranges::all_of(swarm.history().envelopes,
                                    &actors::run_history::envelope::same_connection));
    actors::invariant_checks checks;
    actors::check_envelopes(swarm.history(), checks);
    CHECK(checks.count(actors::invariant::no_replay) > 100);
    CHECK(checks.violations.empty());
  }
}
