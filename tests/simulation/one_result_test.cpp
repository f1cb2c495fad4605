#include <algorithm>
#include <cmath>
#include <cstddef>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "tests/simulation/written_scenario.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// Checks that so many hosts end with one model, and all sign its record. Returns the first result.
run_result common_result(const actors::scenario& drawn, std::size_t hosts) {
  const auto results = actors::run_scenario(drawn).results;
  REQUIRE(results.size() == hosts);
  for (const auto& one : results) {
    REQUIRE_MESSAGE(one.succeeded(), one.detail);
    const auto& agreed = one.agreed.value();
    CHECK(agreed.record == results.front().agreed.value().record);
    CHECK(agreed.record.model_hash == one.model_hash);
    CHECK(agreed.signatures.size() == hosts);
  }
  return results.front();
}

}  // namespace

TEST_CASE("one result: hosts stop together, with a liar first and a restart") {
  for (const std::string kind : {"star", "mesh"}) {
    CAPTURE(kind);
    auto drawn = written_scenario(
        "topology.kind=" + kind +
            "; swarm.nodes=5; aggregation.byzantine=1; rounds.quorum=0.8; rounds.max=99; "
            "rounds.patience=30; rounds.min_delta=1e9; adversaries.nodes=[0]; "
            "adversaries.claims=[examples, loss, metrics, model]",
        {1, 1, 1, 1, 1});
    drawn.host_faults = {{actors::host_fault::kind::restart, 3, 300ms, 200ms}};
    const auto result = common_result(drawn, 5);
    CHECK(result.stopped_by == stop_reason::no_improvement);
    CHECK(result.rounds == 31);
    CHECK(result.loss < 3);
  }
}

TEST_CASE("one result: peers whose models differ combine them, in several chunks") {
  const auto result = common_result(
      written_scenario(
          "topology.kind=mesh; swarm.nodes=4; aggregation.rule=monna; aggregation.byzantine=1; "
          "rounds.max=2; model.layers=[16, 3000, 10]",
          {1, 1, 1, 1}),
      4);
  CHECK(result.model.size() == 81'010);
}

TEST_CASE("one result: the coordinator of a hierarchy saves the model") {
  CHECK(common_result(
            written_scenario("topology.kind=hierarchical; topology.branching=3; swarm.nodes=9",
                             {0, 3, 6}),
            3)
            .model.size() == 118);
}

TEST_CASE("one result: the record and a warning name a site that is lost") {
  auto drawn = written_scenario("topology.kind=star", {3, 3, 1});
  drawn.host_faults = {{actors::host_fault::kind::kill, 2, 130ms}};
  const auto result = common_result(drawn, 2);
  CHECK(result.warnings.at(0) ==
        "the run went on with fewer sites: c (2 of 6 rounds, absent at the end)");
  drawn.options.hosts.minimum = 3;
  const auto results = actors::run_scenario(drawn).results;
  CHECK(std::ranges::count(results, stop_reason::hosts_gone, &run_result::stopped_by) == 2);
}

TEST_CASE("one result: rounds wait for a returning site that hosts.minimum needs") {
  using kind = actors::host_fault::kind;
  for (const std::string settings :
       {"topology.kind=mesh", "topology.kind=star", "topology.kind=mesh; coordination.mode=vote",
        "topology.kind=star; secure_aggregation.enabled=true"}) {
    for (const auto away : {200ms, 4000ms}) {
      CAPTURE(settings);
      CAPTURE(away.count());
      auto drawn = written_scenario(settings + "; swarm.nodes=4; rounds.max=40", {1, 1, 1, 1});
      drawn.options.hosts.minimum = 4;
      drawn.host_faults = {{kind::restart, 2, 600ms, away}};
      const auto result = common_result(drawn, 4);
      // A restart loses the keys of the secure sum in progress, which then has a dropout.
      const std::size_t dropouts = drawn.options.secure_aggregation.enabled ? 1 : 0;
      CHECK(result.agreed.value().record.sites.at(2).rounds == 40 - dropouts);
      CHECK(std::ranges::count(result.warnings,
                               "the run went on with fewer sites: c (39 of 40 rounds)") ==
            dropouts);
    }
  }
}

TEST_CASE("one result: the record has the rounds of a site whose aggregator is lost") {
  auto drawn = written_scenario(
      "topology.kind=hierarchical; topology.branching=3; swarm.nodes=9; rounds.quorum=0.6",
      {0, 0, 0, 6, 3});
  auto& hosts = drawn.options.hosts.list;
  hosts[0].role = host_role::coordinator;
  hosts[1].role = hosts[2].role = host_role::aggregator;
  drawn.host_faults = {{actors::host_fault::kind::kill, 2, 130ms}};
  const auto results = actors::run_scenario(drawn).results;
  const auto root = std::ranges::find(results, "a", &run_result::host);
  REQUIRE(root != results.end());
  const auto& sites = root->agreed.value().record.sites;
  CHECK(sites[3].rounds == 6);
  CHECK(sites[4].rounds == 2);
  CHECK(root->warnings.at(0).starts_with("the run went on with fewer sites: e (2 of 6 rounds"));
}

TEST_CASE("one result: a ring says that its models differ") {
  const auto result =
      actors::run_scenario(written_scenario("topology.kind=ring", {3, 4})).results.at(0);
  CHECK(result.agreed.value().record.model_hash.empty());
  CHECK(result.agreed.value().signatures.size() == 2);
  CHECK(result.model_scope.starts_with("this host's model, as models differ by design"));
}

namespace {

/// Checks that so many hosts sign one swarm model with the same figures. Returns the first result.
run_result agreed_result(actors::scenario drawn, std::size_t hosts) {
  drawn.options.hosts.agree_on_model = true;
  const auto results = actors::run_scenario(drawn).results;
  REQUIRE(results.size() == hosts);
  for (const auto& one : results) {
    REQUIRE_MESSAGE(one.succeeded(), one.detail);
    const auto& agreed = one.agreed.value();
    CHECK(agreed.record == results.front().agreed.value().record);
    CHECK(agreed.signatures.size() == hosts);
    CHECK(agreed.record.model_hash == one.swarm_model.value().hash);
    CHECK(one.swarm_model->hosts == hosts);
    CHECK(one.swarm_model->loss == results.front().swarm_model.value().loss);
    const auto own = std::ranges::find(agreed.record.sites, one.host, &site_record::host);
    CHECK(one.model_hash == agreed.record.model_hash);
    CHECK(own->model_hash == one.host_model.value_or(agreed_model{}).hash);
    CHECK(own->model_hash != one.model_hash);
    CHECK(one.rounds == agreed.record.rounds);
    CHECK(one.best_round == agreed.record.best_round);
    CHECK(one.stopped_by == results.front().stopped_by);
  }
  return results.front();
}

}  // namespace

TEST_CASE("one result: peers agree on the model that one process saves") {
  const auto* with_liar =
      "topology.kind=ring; aggregation.rule=median; aggregation.byzantine=1; "
      "adversaries.nodes=[3]; adversaries.claims=[loss, metrics, model]";
  for (const std::string settings :
       {"topology.kind=ring", "topology.kind=gossip", "topology.kind=pairs",
        "topology.kind=ring; rounds.max=20; rounds.patience=3; rounds.min_delta=1e9", with_liar}) {
    CAPTURE(settings);
    const auto alone = actors::run_scenario(written_scenario(settings)).results.at(0);
    const auto agreed = agreed_result(written_scenario(settings, {1, 2, 1, 1, 2}), 5).swarm_model;
    CHECK(agreed.value().parameters == alone.model);
    CHECK(agreed.value().accuracy == doctest::Approx(alone.accuracy));
  }
}

TEST_CASE("one result: a round without a site does not stay the best one once the site is back") {
  using kind = actors::host_fault::kind;
  for (const bool another_restarts : {false, true}) {
    CAPTURE(another_restarts);
    // No round improves on the first one that counts. Host a leaves before round 10, the first
    // that is evaluated.
    auto drawn = written_scenario(
        "topology.kind=gossip; swarm.nodes=5; rounds.max=200; evaluation.every=10; "
        "rounds.patience=100; rounds.min_delta=1e9; hosts.continue_with=majority; "
        "checkpoint.automatic=true",
        {1, 1, 1, 1, 1});
    drawn.options.hosts.agree_on_model = true;
    drawn.host_faults = {{kind::stop, 0, 200ms, 3s}};
    if (another_restarts) drawn.host_faults.push_back({kind::stop, 1, 1500ms, 200ms});
    auto results = actors::run_scenario(drawn).results;
    std::erase_if(results, [](const run_result& one) { return !one.succeeded(); });
    REQUIRE(results.size() == 5);
    const auto& agreed = results.front().agreed;
    if (!agreed) {
      FAIL_CHECK("the hosts have no record");
      continue;
    }
    const auto& record = agreed->record;
    CHECK(record.best_round > record.rounds - record.sites.at(0).rounds);
    for (const auto& one : results) CHECK(one.best_round == record.best_round);
  }
}

TEST_CASE("one result: a ring waits for the models behind a slow link") {
  auto drawn = written_scenario(
      "topology.kind=ring; swarm.nodes=8; rounds.max=1; rounds.deadline=60s; "
      "model.layers=[16, 6000, 10]",
      {1, 1, 1, 1, 1, 1, 2});
  drawn.sites.assign(7, {100'000'000, 5ms, 0s});
  drawn.sites[3] = {1'000'000, 80ms, 0s};
  CHECK(agreed_result(drawn, 7).warnings.empty());
}

TEST_CASE("one result: the models go the other way round a lost host, and a warning counts them") {
  auto drawn = written_scenario("topology.kind=ring; rounds.quorum=0.6", {1, 1, 1, 2, 2});
  drawn.host_faults = {{actors::host_fault::kind::kill, 1, 130ms}};
  CHECK(std::ranges::count(agreed_result(drawn, 4).warnings,
                           "the swarm's model is made of the models of 6 of 7 nodes") == 1);
}

namespace {

constexpr const char* private_rows =
    "; privacy.epsilon=1000; privacy.noise_multiplier=1; privacy.sample_rate=0.3; "
    "privacy.danger_seeded_noise=true";

std::vector<run_result> results_with_key(actors::scenario drawn) {
  drawn.options.hosts.agree_on_model = true;
  return actors::run_scenario(drawn).results;
}

/// Checks that all have one model, which all have signed.
void check_same_model(const std::vector<run_result>& results) {
  for (const auto& one : results) {
    const auto agreed = one.agreed.value_or(signed_result{});
    CHECK_FALSE(one.model.empty());
    CHECK(one.model == results.front().model);
    CHECK(agreed.record.model_hash == one.model_hash);
    CHECK(agreed.signatures.size() == results.size());
    CHECK_FALSE(one.lacks_agreement);
  }
}

actors::scenario long_run(const std::string& settings) {
  return written_scenario(settings +
                              "; swarm.nodes=4; rounds.max=60; hosts.continue_with=majority; "
                              "checkpoint.automatic=true",
                          {1, 2, 1});
}

}  // namespace

TEST_CASE("one result: protected runs agree on a model, and pool figures only under masks") {
  const std::string personal = "; strategy.personal=[layers.0.]";
  const std::string masked = "; secure_aggregation.enabled=true";
  const std::string star = "topology.kind=star";
  const std::string gossip = "topology.kind=gossip";
  const std::vector<std::string> all{gossip + private_rows,
                                     star + private_rows,
                                     star + masked,
                                     gossip + personal,
                                     star + personal,
                                     star + personal + masked,
                                     "topology.kind=mesh" + personal,
                                     star + private_rows + "; privacy.unit=member"};
  for (const auto& settings : all) {
    CAPTURE(settings);
    const auto alone = actors::run_scenario(written_scenario(settings)).results.at(0);
    // A host knows the secrets of its nodes, so no two of them may share a bucket.
    const auto hosts = settings.contains(masked) ? std::vector<std::size_t>(7, 1)
                                                 : std::vector<std::size_t>{3, 1, 3};
    const auto results = results_with_key(written_scenario(settings, hosts));
    REQUIRE(results.size() == hosts.size());
    check_same_model(results);
    for (const auto& one : results) {
      CHECK_MESSAGE(one.succeeded(), one.detail);
      CHECK(one.model == alone.model);
      const auto pooled = one.swarm_model.value_or(agreed_model{});
      if (settings == star + masked) {
        CHECK(pooled.hosts == hosts.size());
        CHECK(pooled.loss == doctest::Approx(alone.loss));
      } else {
        CHECK((std::isnan(pooled.loss) && pooled.hosts == 0 && pooled.examples == 0));
      }
    }
  }
}

TEST_CASE("one result: islands agree on the best point of any host") {
  for (const std::string kind : {"ring", "gossip", "star"}) {
    CAPTURE(kind);
    const auto settings =
        "objective.kind=function; objective.shared=false; strategy.kind=pso; "
        "strategy.particles=3; rounds.max=2; topology.kind=" +
        kind;
    const auto alone = actors::run_scenario(written_scenario(settings)).results.at(0);
    const auto results = results_with_key(written_scenario(settings, {1, 2, 1, 1, 2}));
    REQUIRE(results.size() == 5);
    check_same_model(results);
    for (const auto& one : results) CHECK(one.loss == alone.loss);
  }
}

TEST_CASE("one result: hosts that stop together agree on a model") {
  using kind = actors::host_fault::kind;
  const auto* islands =
      "topology.kind=gossip; topology.fanout=1; objective.kind=function; objective.shared=false; "
      "strategy.kind=pso; strategy.particles=3";
  for (const std::string settings :
       {"topology.kind=gossip", "topology.kind=ring", "topology.kind=mesh", "topology.kind=star",
        "topology.kind=star; hosts.backup_roots=[b]", islands}) {
    CAPTURE(settings);
    auto drawn = long_run(settings);
    drawn.host_faults = {
        {kind::stop, 2, 1500ms, 5s}, {kind::stop, 0, 1700ms, 5s}, {kind::stop, 1, 1900ms, 5s}};
    const auto results = results_with_key(drawn);
    REQUIRE(results.size() == 6);
    check_same_model({results.begin(), results.begin() + 3});
    check_same_model({results.begin() + 3, results.end()});
    for (std::size_t i = 0; i < results.size(); ++i) CHECK(results[i].succeeded() == (i >= 3));
    CHECK(results.back().rounds == 60);
  }
}

TEST_CASE("one result: a host that stops alone says that its model is its own") {
  auto drawn = long_run("topology.kind=gossip");
  drawn.host_faults = {{actors::host_fault::kind::leave, 2, 1500ms, 1h}};
  const auto results = results_with_key(drawn);
  REQUIRE(results.size() == 3);
  CHECK(results.front().host == "c");
  CHECK(results.front().lacks_agreement);
  CHECK_FALSE(results.front().swarm_model);
  check_same_model({results.begin() + 1, results.end()});
  CHECK(results.back().stopped_by == stop_reason::rounds_done);
}
