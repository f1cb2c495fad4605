#include <span>
#include <string>

#include <doctest/doctest.h>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/simulator/invariants/run_invariants.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;
using actors::invariant;

namespace {

const std::string defended =
    "aggregation.byzantine=1; adversaries.nodes=[0]; adversaries.scale=1e6; ";

void needs_guard(invariant which, actors::scenario drawn, void (*remove_guard)(actors::plan&)) {
  INFO(std::string(to_string(which)));
  const auto guarded = actors::simulate_scenario(drawn);
  for (const auto& one : guarded.checks.violations) FAIL_CHECK(one.detail);
  CHECK(guarded.checks.count(which) > 0);
  drawn.tamper = remove_guard;
  CHECK(actors::simulate_scenario(drawn).checks.violated(which));
}

void remove_defence(actors::plan& run) {
  run.live.rules = std::make_shared<actors::rule_schedule>(actors::in_force({}).value());
}

void remove_agreement(actors::plan& run) {
  run.agreement = nullptr;
}

run_result result_with(const std::string& settings) {
  return actors::run_scenario(written_scenario(settings)).results.at(0);
}

}  // namespace

TEST_CASE("promises: each invariant fails without its guard") {
  needs_guard(invariant::bounded_influence, written_scenario(defended + "topology.kind=mesh"),
              remove_defence);
  auto easy = written_scenario(
      defended +
      "topology.kind=star; model.layers=[100, 10]; data.side=10; data.samples=600; "
      "strategy.batch=16; strategy.local_steps=8; strategy.learning_rate=0.5");
  easy.features = {"easy_task"};
  needs_guard(invariant::easy_task_is_learned, easy, remove_defence);
  needs_guard(invariant::one_result,
              written_scenario("topology.kind=mesh; rounds.quorum=0.6", {2, 2, 3}),
              remove_agreement);
  needs_guard(
      invariant::epsilon_covers_recount,
      written_scenario("topology.kind=star; privacy.epsilon=1000; privacy.noise_multiplier=1; "
                       "privacy.sample_rate=0.3; privacy.danger_seeded_noise=true",
                       {0, 3, 4}),
      remove_agreement);
  needs_guard(invariant::nothing_unmasked,
              written_scenario("topology.kind=star; secure_aggregation.enabled=true; swarm.nodes=4",
                               {1, 1, 1, 1}),
              [](actors::plan& run) {
                if (run.home->here() == 1) run.buckets = nullptr;
              });
  auto lossy = written_scenario("topology.kind=star; rounds.quorum=0.6", {3, 3, 1});
  lossy.host_faults = {{actors::host_fault::kind::kill, 2, 120ms}};
  needs_guard(invariant::enough_hosts_finish, lossy,
              [](actors::plan& run) { run.options.hosts.minimum = 3; });
}

TEST_CASE("promises: an asynchronous peer rejects the copy of an update, which would count twice") {
  auto history = actors::run_scenario(written_scenario(
      "topology.kind=ring; rounds.mode=asynchronous; rounds.max=15; "
      "links.emulate.duplicate=0.5; links.emulate.latency=10ms; links.emulate.jitter=9ms"));
  actors::invariant_checks checks;
  actors::check_history(history, checks);
  CHECK(checks.violations.empty());
  for (auto& event : history.events) {
    auto* report = std::get_if<actors::member_report>(&event.what);
    if (report == nullptr) continue;
    for (const auto& one : report->refused) {
      if (one.why == messages::refusal::duplicate) report->counted.emplace_back().peer = one.peer;
    }
  }
  actors::check_history(history, checks);
  CHECK(checks.violated(invariant::update_counts_once));
}

TEST_CASE("defence: a swarm that cannot keep the promise is rejected with values that can") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"topology.kind=star; rounds.quorum=0.5", "rounds.quorum: 0.715"},
      {"topology.kind=star; rounds.sample=0.5", "rounds.sample: 0.715"},
      {"topology.kind=gossip", "topology.fanout: 4"},
      {"topology.kind=mesh; swarm.nodes=4", "swarm.nodes: 5"}};
  for (const auto& one : cases) {
    auto settings = actors::merge_settings({one.first, "aggregation.byzantine=2"}).value();
    const auto prepare = [&] {
      return actors::prepare(deploy::small_swarm_reader().read(settings).value());
    };
    CHECK_THROWS_WITH(prepare(), doctest::Contains(one.second.c_str()));
    const auto advice = actors::split_at(one.second, ": ");
    settings[advice[0]] = advice[1];
    CHECK_NOTHROW(prepare());
  }
}

TEST_CASE("defence: a named rule runs, with a warning where it cannot keep its bound") {
  const std::string ratio = "aggregation.rule=trimmed_mean; aggregation.byzantine_ratio=0.3; ";
  CHECK(result_with(ratio + "topology.kind=star").warnings.empty());
  CHECK(result_with(ratio + "topology.kind=ring")
            .warnings.at(0)
            .starts_with("trimmed_mean cannot withstand 2"));
}

TEST_CASE("defence: hosts warn at the start if a silent neighbour would end their run") {
  const auto warnings = [](const std::string& settings) {
    const auto swarm =
        written_scenario("swarm.nodes=6; aggregation.byzantine=1; " + settings, {3, 3});
    return std::ranges::count_if(actors::prepare(swarm.options, {}).run.warnings, [](auto& text) {
      return text.starts_with("a node that stays silent");
    });
  };
  CHECK(warnings("topology.kind=ring") == 1);
  CHECK(warnings("topology.kind=gossip; topology.fanout=2") == 1);
  CHECK(warnings("topology.kind=gossip; topology.fanout=3") == 0);
  CHECK(warnings("topology.kind=ring; rounds.quorum=1") == 0);
  CHECK(warnings("topology.kind=mesh") == 0);
}

TEST_CASE("defence: hosts warn at the start if too few models may make the agreed one") {
  const auto warnings = [](std::size_t guests) {
    auto swarm = written_scenario(
        "swarm.nodes=7; topology.kind=gossip; topology.fanout=6; aggregation.rule=median; "
        "aggregation.byzantine=2",
        std::vector<std::size_t>(7, 1));
    swarm.options.hosts.agree_on_model = true;
    for (auto& seat : std::span(swarm.options.hosts.list).last(guests))
      seat = {seat.name, "", 1, "invited by a"};
    return std::ranges::count_if(actors::prepare(swarm.options, {}).run.warnings, [](auto& text) {
      return text.starts_with("the hosts will agree on no model: it needs the models of 5 nodes");
    });
  };
  CHECK(warnings(2) == 0);
  CHECK(warnings(3) == 1);
}

TEST_CASE("defence: a missing update does not lower f") {
  const std::string swarm =
      "topology.kind=star; swarm.nodes=10; rounds.quorum=0.9; adversaries.count=2; "
      "aggregation.rule=trimmed_mean; ";
  CHECK(result_with(swarm + "aggregation.byzantine_ratio=0.2").model_hash ==
        result_with(swarm + "aggregation.byzantine=2").model_hash);
}

TEST_CASE("defence: false claims change neither the model nor the last round") {
  const auto swarm = defended + "topology.kind=mesh; rounds.until_loss_below=2";
  const auto lied_to = result_with(swarm + "; adversaries.claims=[examples, loss, metrics, model]");
  CHECK(lied_to.rounds == 6);
  CHECK(lied_to.loss == doctest::Approx(result_with(swarm).loss).epsilon(1e-3));
}

TEST_CASE("adversaries: until they attack, the run treats them like any node") {
  CHECK(result_with("topology.kind=ring; adversaries.nodes=[0, 3]; adversaries.from_round=7")
            .model_hash == result_with("topology.kind=ring").model_hash);
}

TEST_CASE("adversaries: poisoned data count from the round in which the attack begins") {
  const auto clean = result_with("topology.kind=star");
  for (const char* attack : {"label_flip", "backdoor"}) {
    const auto late = std::string(
                          "topology.kind=star; checkpoint.every=1; adversaries.nodes=[0]; "
                          "adversaries.from_round=4; adversaries.attack=") +
                      attack;
    const auto poisoned = result_with(late);
    CHECK(poisoned.per_round.at(2).loss == clean.per_round.at(2).loss);
    CHECK(poisoned.per_round.at(3).loss != clean.per_round.at(3).loss);
    const auto checks = actors::simulate_scenario(written_scenario(late)).checks;
    CHECK(checks.count(invariant::resume_is_exact) == 1);
    CHECK(checks.violations.empty());
  }
}

TEST_CASE("defence: the choice depends on the number of updates") {
  const std::string star = "topology.kind=star; aggregation.byzantine=1; swarm.nodes=";
  CHECK(result_with(star + "3").rule.starts_with("sign_guard"));
  CHECK(result_with(star + "4").rule.starts_with("arc + covariance_filter"));
}

TEST_CASE("defence: nodes that retire cannot take a swarm below its bound unnoticed") {
  const std::string swarm =
      "swarm.nodes=5; aggregation.byzantine=2; population.retire=[{node: 0, round: 3}]; "
      "topology.kind=";
  const std::string problem =
      "needs at least 5 updates, but some aggregation may get only 4 in round 3";
  for (const char* kind : {"star", "mesh", "gossip; topology.fanout=4"}) {
    CHECK_THROWS_WITH(result_with(swarm + kind), doctest::Contains(problem.c_str()));
    const auto chosen = written_scenario(swarm + kind + "; aggregation.rule=median");
    CHECK_THROWS_WITH(actors::require_progress(actors::prepare(chosen.options).run),
                      doctest::Contains(problem.c_str()));
  }
}

TEST_CASE("defence: too few differing models for the result give a warning") {
  const std::string swarm =
      "topology.kind=ring; aggregation.rule=median; aggregation.byzantine=1; swarm.nodes=6";
  const auto warns = [](const run_result& result) {
    return std::ranges::any_of(
        result.warnings, [](const auto& text) { return text.starts_with("too few nodes closed"); });
  };
  CHECK_FALSE(warns(result_with(swarm)));
  CHECK(warns(result_with(swarm + "; population.retire=[{node: 1, round: 6}, {node: 2, round: 6}, "
                                  "{node: 4, round: 6}, {node: 5, round: 6}]")));
}
