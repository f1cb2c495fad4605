#include <doctest/doctest.h>

#include "actors/core/compatibility/table.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/simulator/scenario_driver.hpp"
#include "actors/simulator/swarm_features.hpp"
#include "tests/simulation/written_scenario.hpp"

namespace {

using namespace starling;
using namespace std::chrono_literals;
using fault = actors::host_fault::kind;

/// The root has no nodes, so its loss need not change the model.
actors::scenario with_backups(const std::string& settings, std::size_t nodes = 7) {
  auto drawn = written_scenario(settings, {0, 3, nodes - 3});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.options.hosts.ban_after = 1;
  return drawn;
}

std::vector<run_result> successes(const actors::scenario& drawn) {
  auto history = actors::run_scenario(drawn);
  CHECK(history.ended);
  CHECK(history.exceptions.empty());
  CHECK(history.accusations.empty());
  std::erase_if(history.results, [](const auto& one) { return !one.succeeded(); });
  for (const auto& one : history.results) CHECK(one.model_hash == history.results[0].model_hash);
  return history.results;
}

TEST_CASE("a backup root continues to the same bits, with the root's memory") {
  for (const std::string more :
       {"server.kind=yogi", "aggregation.rule=foolsgold", "strategy.kind=scaffold",
        "exchange.shards=on", "exchange.fragments=2", "rounds.patience=4; rounds.min_delta=1e9"}) {
    CAPTURE(more);
    auto drawn = with_backups("topology.kind=star; " + more);
    auto plain = drawn;
    plain.options.hosts.backup_roots.clear();
    const auto expected = successes(plain).at(0);
    drawn.host_faults = {{fault::kill, 0, 140ms}};
    const auto results = successes(drawn);
    REQUIRE(results.size() == 2);
    CHECK(results[0].model_hash == expected.model_hash);
    CHECK(results[0].rounds == expected.rounds);
    CHECK(results[0].agreed.value().record.sites[2].rounds == expected.rounds);
  }
}

TEST_CASE("a takeover works with each feature, or the pair is rejected") {
  std::size_t accepted = 0;
  for (const auto& feature : actors::swarm_features) {
    for (const auto* tree : {&actors::swarm_topologies[0], &actors::swarm_topologies[2]}) {
      const auto settings =
          actors::merge_settings({tree->settings, feature.settings, feature.needs});
      const auto options = settings ? deploy::small_swarm_reader().read(*settings) : std::nullopt;
      if (!options) continue;
      INFO(tree->name, " ", feature.name);
      actors::scenario drawn{.options = *options, .host_faults = {{fault::kill, 0, 90ms}}};
      drawn.options.hosts = with_backups("topology.kind=star", options->nodes).options.hosts;
      drawn.options.hosts.ban_after = 0;
      drawn.options.faults.work = 50ms;
      try {
        actors::check_compatibility({actors::prepare(drawn.options).run,
                                     {},
                                     {.known = actors::run_context::stage::run, .host = "c"}});
      } catch (const invalid_swarm&) {
        continue;
      }
      CHECK(successes(drawn).size() == 2);
      ++accepted;
    }
  }
  CHECK(accepted > 70);
}

TEST_CASE("the root may fail at any moment, also while the hosts sign the result") {
  auto drawn = with_backups("topology.kind=star; rounds.max=2");
  drawn.options.faults.work = 2ms;
  for (const auto kind : {fault::kill, fault::partition}) {
    for (auto at = 8ms; at < 40ms; ++at) {
      CAPTURE(at.count());
      drawn.host_faults = {{kind, 0, at, 8s}};
      const auto results = successes(drawn);
      CHECK(results.size() >= 2);
      for (const auto& one : results) CHECK(one.agreed.value().record.sites[2].rounds == 2);
    }
  }
}

TEST_CASE("a root that returns follows its backup, and can take over again") {
  for (const auto kind : {fault::restart, fault::resume, fault::partition, fault::suspend}) {
    CAPTURE(to_string(kind));
    auto drawn = with_backups("topology.kind=star; rounds.max=30; checkpoint.every=1");
    drawn.options.faults.work = 1s;
    drawn.host_faults = {{kind, 0, 2500ms, 12s}};
    CHECK(successes(drawn).size() == 3);
    drawn.host_faults.push_back({fault::kill, 1, 22s});
    CHECK(successes(drawn).size() == 2);
  }
}

TEST_CASE("after a takeover, all hosts resume from the backup's checkpoint") {
  auto drawn =
      with_backups("topology.kind=star; rounds.max=20; checkpoint.every=1; server.kind=yogi");
  drawn.options.faults.work = 1s;

  drawn.host_faults = {{fault::resume, 0, 2500ms, 8s},
                       {fault::resume, 1, 10s, 1s},
                       {fault::partition, 2, 10s, 1s},
                       {fault::resume, 2, 10600ms, 400ms}};
  const auto results = successes(drawn);
  REQUIRE(results.size() == 3);
  CHECK(std::ranges::find(results, "b", &run_result::host)->per_round.at(0).round > 5);
}

TEST_CASE("if all candidates restart while a majority runs, the latest checkpoint leads") {
  auto drawn =
      written_scenario("topology.kind=star; rounds.max=20; checkpoint.every=4", {0, 1, 2, 2, 2});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.options.faults.work = 1s;
  drawn.host_faults = {{fault::resume, 0, 6500ms, 2s}, {fault::resume, 1, 6500ms, 4s}};
  const auto results = successes(drawn);
  REQUIRE(results.size() == 5);
  CHECK(std::ranges::find(results, "a", &run_result::host)->per_round.at(0).round == 5);
  for (auto& one : drawn.host_faults) one.what = fault::restart;
  CHECK(successes(drawn).empty());  // they do not begin again from nothing
}

TEST_CASE("no backup takes over without a majority, or without the last agreed round") {
  auto drawn = with_backups("topology.kind=star; rounds.max=30");
  drawn.options.faults.work = 1s;
  drawn.host_faults = {{fault::kill, 0, 2s}, {fault::kill, 2, 2s}};
  CHECK(actors::run_scenario(drawn).results.at(0).detail.starts_with(
      "hosts.backup_roots needs a majority"));
  drawn.host_faults = {{fault::partition, 1, 2s, 15s}, {fault::kill, 0, 16s}};
  CHECK(actors::run_scenario(drawn).results.at(0).detail.ends_with("has its last agreed state"));
}

TEST_CASE("the others go on without a root that had most nodes, and say so") {
  auto drawn = written_scenario("topology.kind=star", {5, 1, 1});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.host_faults = {{fault::kill, 0, 100ms}};
  CHECK(successes(drawn).at(1).warnings.back().starts_with("host b has taken over the root"));
}

TEST_CASE("the others resume while the first root stays away") {
  auto drawn = written_scenario("topology.kind=star; checkpoint.every=1; rounds.max=20", {3, 2, 2});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.options.faults.work = 1s;
  drawn.host_faults = {{fault::kill, 0, 2s},
                       {fault::resume, 1, 9s, 1s},
                       {fault::partition, 2, 9s, 2s},
                       {fault::resume, 2, 10100ms, 1ms}};
  CHECK(successes(drawn).at(1).per_round.at(0).round > 3);
}

TEST_CASE("a takeover skips the secure rounds that may have begun") {
  auto drawn = written_scenario(
      "topology.kind=star; secure_aggregation.enabled=true; swarm.nodes=4", {0, 1, 1, 1, 1});
  drawn.options.hosts.backup_roots = {"b"};
  drawn.host_faults = {{fault::kill, 0, 100ms}};
  CHECK(successes(drawn).at(0).agreed.value().record.sites[1].rounds == 4);
}

TEST_CASE("backup roots that cannot work are rejected") {
  auto options = with_backups("topology.kind=star").options;
  for (const std::vector<std::string>& names :
       std::vector<std::vector<std::string>>{{"a"}, {"x"}, {"b", "c", "b"}}) {
    options.hosts.backup_roots = names;
    CHECK_THROWS_WITH(actors::prepare(options), doctest::Contains("cannot be a backup root"));
  }
  options = written_scenario("topology.kind=star", {3, 4}).options;
  options.hosts.backup_roots = {"b"};
  CHECK_THROWS_WITH(actors::prepare(options), doctest::Contains("at least three hosts"));
  CHECK_THROWS_WITH(actors::prepare(with_backups("topology.kind=mesh").options),
                    doctest::Contains("there is no root"));
}

}  // namespace
