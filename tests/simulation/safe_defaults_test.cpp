#include <doctest/doctest.h>

#include <algorithm>

#include "actors/core/checkpoint/saved_rules.hpp"
#include "actors/core/compatibility/table.hpp"
#include "actors/core/control/run_control.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/network/host/wire/admission.hpp"
#include "deploy/config/swarm_file.hpp"
#include "tests/simulation/written_scenario.hpp"

using namespace starling;

namespace {

run_result result_with(const std::string& settings) {
  return actors::run_scenario(written_scenario(settings)).results.at(0);
}

actors::prepared prepared_with(const std::string& settings) {
  return actors::prepare(written_scenario(settings).options);
}

}  // namespace

TEST_CASE("centered clipping derives its default radius, except in a run of an earlier release") {
  const std::string attacked =
      "data.samples=2000; data.side=10; model.layers=[auto, auto]; strategy.local_steps=10; "
      "strategy.learning_rate=0.3; "
      "topology.kind=mesh; aggregation.rule=centered_clipping; adversaries.count=1; "
      "adversaries.scale=30";
  const auto derived = result_with(attacked);
  const auto fixed = result_with(attacked + "; aggregation.derive_radius=false");
  CHECK(derived.loss < derived.per_round.at(0).loss);
  CHECK(fixed.loss > fixed.per_round.at(0).loss);
  CHECK(actors::run_scenario(written_scenario(attacked, {3, 4})).results.at(0).model_hash ==
        derived.model_hash);
  CHECK(result_with(attacked + "; aggregation.radius=10").model_hash == fixed.model_hash);
  auto in_code = written_scenario(attacked);
  in_code.options.aggregation.rule = rule::centered_clipping{.radius = 10};
  CHECK(actors::run_scenario(in_code).results.at(0).model_hash == fixed.model_hash);
  auto earlier = written_scenario(attacked);
  earlier.tamper = [](actors::plan& run) {
    const actors::checkpoint without_note{};
    actors::restore_rules(run, &without_note);
  };
  CHECK(actors::run_scenario(earlier).results.at(0).model_hash == fixed.model_hash);
}

TEST_CASE("centered clipping: a printed file and a checkpoint keep whether the radius was stated") {
  const auto is_stated = [](const aggregation_options& how) {
    return std::get<rule::centered_clipping>(how.rule).radius.has_value();
  };
  for (const bool stated : {false, true}) {
    const auto run =
        prepared_with(std::string("topology.kind=mesh; aggregation.rule=centered_clipping") +
                      (stated ? "; aggregation.radius=10" : ""))
            .run;
    const auto text = deploy::to_yaml(run.options);
    CHECK((text.find("  radius: 10\n  derive_radius: auto\n") == std::string::npos) == stated);
    CHECK(is_stated(deploy::read_swarm_text(text, "", "/")->options.aggregation) == stated);
    const std::vector<deploy::override_value> flag{{"aggregation.radius", "10", "--set"}};
    CHECK(is_stated(deploy::read_swarm_text(text, "", "/", flag)->options.aggregation));
    actors::checkpoint saved{};
    actors::note_rules(run, saved);
    for (const auto rule : {rule::centered_clipping{}, rule::centered_clipping{.radius = 10}}) {
      aggregation_options how{.rule = rule};
      CHECK(actors::restore_radius(how, &saved).empty() == (rule.radius.has_value() == stated));
      CHECK(is_stated(how) == stated);
    }
  }
}

TEST_CASE("centered clipping: hosts agree on a stated radius of 10") {
  actors::setting_map fixed;
  actors::setting_map derived;
  actors::add_radius_setting({.rule = rule::centered_clipping{.radius = 10}}, fixed);
  actors::add_radius_setting({.rule = rule::centered_clipping{}}, derived);
  const auto said = actors::announced_settings(fixed);
  CHECK_FALSE(actors::binding_differences(derived, said).empty());
  CHECK(actors::binding_differences(fixed, said).empty());
}

TEST_CASE("the threat selects the automatic defence") {
  const std::string defended = "topology.kind=star; aggregation.rule=auto; aggregation.byzantine=1";
  CHECK(result_with(defended).rule.starts_with("arc + covariance_filter"));
  CHECK(result_with(defended + "; aggregation.threat=backdoor")
            .rule.starts_with("covariance_filter"));
}

TEST_CASE("overlap loses no training, unless the flush is turned off") {
  const std::string alone = "topology.kind=star; swarm.nodes=1";
  const auto expected = doctest::Approx(result_with(alone).loss).epsilon(1e-6);
  CHECK(result_with(alone + "; exchange.overlap=true").loss == expected);
  CHECK(result_with(alone + "; exchange.overlap=true; exchange.flush=false").loss != expected);
}

TEST_CASE("loss-based filtering and the figures share no example") {
  const auto all = prepared_with("topology.kind=star").data.test;
  const auto split = prepared_with("topology.kind=star; aggregation.by_loss.drop=1");
  for (const float label : all->targets) {
    const auto tested = std::ranges::count(split.data.test->targets, label);
    const auto validated = std::ranges::count(split.validation->targets, label);
    CHECK(tested + validated == std::ranges::count(all->targets, label));
    CHECK(std::abs(tested - validated) <= 1);
  }
  for (std::size_t i = 0; i < split.validation->size(); ++i) {
    for (std::size_t k = 0; k < split.data.test->size(); ++k)
      CHECK_FALSE(std::ranges::equal(split.data.test->input(k), split.validation->input(i)));
  }
}

TEST_CASE("f cannot grow during a run whose shard owners keep moments") {
  for (const std::string server : {"plain", "adam"}) {
    const auto ready = prepared_with(
        "topology.kind=mesh; exchange.shards=on; aggregation.rule=median; aggregation.byzantine=1; "
        "server.kind=" +
        server);
    run_control control;
    control.attach(ready.run.live);
    CHECK(control.change({.rule = rule::trimmed_mean{1}}));
    CHECK(static_cast<bool>(control.change({.rule = rule::median{2}})) == (server == "plain"));
  }
}

TEST_CASE("sending ahead warns where the root needs whole updates") {
  const auto warns = [](const std::string& rule) {
    const auto drawn =
        written_scenario("topology.kind=star; exchange.send_ahead=true; aggregation.rule=" + rule);
    const auto ready = actors::prepare(drawn.options);
    actors::run_context context;
    context.known = actors::run_context::stage::run;
    context.keys_set = [&](std::string_view keys) {
      return deploy::small_swarm_reader().keys_set(drawn.options, keys);
    };
    return std::ranges::any_of(
        actors::compatibility_warnings({ready.run, {}, context}),
        [](const std::string& text) { return text.find("send_ahead") != std::string::npos; });
  };
  CHECK(warns("geometric_median"));
  CHECK_FALSE(warns("median"));
}

TEST_CASE("the note of rules that 0.4.0 writes is read whole") {
  auto ready = prepared_with("topology.kind=star");
  actors::checkpoint saved{};
  saved.notes["rules"] = "1\n3 \"krum\" 0 0 2 10 0 0 0 2";
  actors::restore_rules(ready.run, &saved);
  CHECK(std::get<rule::krum>(ready.run.live.rules->at({3})->requested->rule).byzantine_max == 2);
  actors::checkpoint again{};
  actors::note_rules(ready.run, again);
  CHECK(again.notes == saved.notes);
}

TEST_CASE("a damaged note of rules is rejected") {
  auto ready = prepared_with("topology.kind=star");
  for (const char* text :
       {"", "7", "1\n3", "1\n0 \"mean\" 0 0 2 10 0 0 0 0", "1\n3 \"nothing\" 0",
        "1\n3 \"mean\" 0 1e9", "1\n3 \"mean\" 0 1 9 2 10 0 0 0 0", "1\n3 \"krum\" 0 0 2 10 0 0 0 6",
        "1\n3 \"krum\" 0 1 1 0 10 0 0 0 1", "1\n3 \"krum\" 0 4 1 1 1 1 1e6 10 0 0 0 1"}) {
    CAPTURE(text);
    actors::checkpoint saved{};
    saved.notes["rules"] = text;
    CHECK_THROWS_AS(actors::restore_rules(ready.run, &saved), invalid_swarm);
  }
}

TEST_CASE("a host that works for longer than rounds.work_max counts as silent") {
  for (const bool is_bounded : {false, true}) {
    auto drawn = written_scenario("topology.kind=star; rounds.max=1; faults.slow=1", {1, 6});
    drawn.options.hosts.list[1].role = host_role::coordinator;
    drawn.options.rounds = {.max = 1};
    drawn.options.faults.slow_factor = 2000;  // 100 s
    if (is_bounded) drawn.options.rounds.work_max = std::chrono::seconds(10);
    const auto results = actors::run_scenario(drawn).results;
    CHECK(std::ranges::find(results, "b", &run_result::host)->stopped_by ==
          (is_bounded ? stop_reason::quorum_lost : stop_reason::rounds_done));
  }
}

TEST_CASE("a leaf that awaits its turn does not add up the work of several rounds") {
  auto drawn = written_scenario("topology.kind=star", {3, 1, 1, 1, 1});
  drawn.options.rounds = {.max = 12};
  drawn.options.rounds.sample = 0.15;
  drawn.options.rounds.work_max = std::chrono::seconds(150);
  drawn.options.faults.work = std::chrono::seconds(100);
  const auto results = actors::run_scenario(drawn).results;
  REQUIRE(results.size() == 5);
  for (const auto& one : results) CHECK(one.stopped_by == stop_reason::rounds_done);
}

TEST_CASE("a quorum waits for the trusted node, even if that is the slowest") {
  for (const std::string topology : {"star", "mesh"}) {
    for (const char* mode : {"synchronous", "semi_synchronous"}) {
      const auto result = result_with("topology.kind=" + topology + "; rounds.mode=" + mode +
                                      "; rounds.quorum=0.6; faults.work=20ms; faults.slow=1; "
                                      "aggregation.rule=fltrust; aggregation.trusted=0");
      CHECK_MESSAGE(result.stopped_by == stop_reason::rounds_done, result.detail);
    }
  }
}

TEST_CASE("hosts that connect only to the root all sign the same model") {
  auto drawn = written_scenario("topology.kind=star", {1, 2, 2, 2});
  const auto expected = actors::run_scenario(drawn).results.at(0).model_hash;
  drawn.options.hosts.through_root = true;
  const auto results = actors::run_scenario(drawn).results;
  REQUIRE(results.size() == 4);
  for (const auto& one : results) CHECK(one.agreed.value().record.model_hash == expected);
}
