// The default deadline and emulated work and links.

#include <regex>

#include "actors/core/checkpoint/save_schedule.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "tests/simulation/pair_runs.hpp"

using namespace pair_matrix;
using namespace std::chrono_literals;

namespace {

constexpr auto small_task =
    "rounds: {max: 2}\nmodel: {kind: mlp, layers: [16, 4, 10]}\ndata: {samples: 120, side: 4}\n";
constexpr std::array delays{"faults.work=1s; faults.slow=1", "links.emulate.bandwidth=400bit/s",
                            "links.emulate.latency=9s"};

swarm_options read_options(std::string_view text, const std::vector<std::string_view>& lists) {
  std::vector<deploy::override_value> overrides;
  const auto all = merge_settings(lists).value();
  for (const auto& [key, value] : all) overrides.push_back({key, value, key});
  auto file = deploy::read_swarm_text(text, "swarm.yaml", ".", overrides);
  REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
  return file->options;
}

run_result run_small(const std::vector<std::string_view>& lists) {
  std::vector<actors::checkpoint> none;
  return run_plan(actors::prepare(read_options(small_task, lists)).run, none);
}

struct distant_link : transports::link {
  void carry(const transports::passage& /*letter*/, messages::duration /*now*/,
             std::vector<messages::duration>& arrivals) override {
    arrivals = {20s};
  }
};

/// Against the same run with a deadline that is long enough.
void check_slowed(const pair_case& one) {
  auto all = settings_of(one);
  if (!all || !selected(one)) return;
  INFO(name_of(one));
  const auto plain = options_of(*all);
  if (!plain) return;
  (*all)["faults.work"] = "7s";
  (*all)["links.emulate.latency"] = "3s";
  (*all)["links.emulate.bandwidth"] = plain->split.enabled() ? "100kbit/s" : "1kbit/s";
  (*all)["rounds.deadline"] = "1h";
  auto run = run_settings(*all, false);
  if (run.what != outcome::kind::ran || !run.result.succeeded()) return;
  const auto patient = final_models(run.result);
  run.options.rounds.deadline = round_options{}.deadline;
  run.options.rounds.deadline_given = false;
  run.options.checkpoint.every = checkpoint_every;
  run.result = run_plan(actors::prepare(run.options, run.own).run, run.checkpoints);
  CHECK_MESSAGE(run.result.succeeded(), run.result.detail);
  if (!run.result.succeeded() || !run.options.radio.agents.empty()) return;
  if (actors::in_lockstep(*plain)) CHECK(final_models(run.result) == patient);
  REQUIRE_FALSE(run.checkpoints.empty());
  CHECK(final_models(resumed(run, run.checkpoints.front())) == final_models(run.result));
}

}  // namespace

TEST_CASE("emulated delays: the default deadline waits for them in every topology") {
  for (const auto& topology : actors::swarm_topologies) {
    const auto undelayed = run_small({topology.settings});
    for (const std::string_view delay : delays) {
      INFO(topology.name, ": ", delay);
      const auto run = run_small({topology.settings, delay});
      CHECK(run.stopped_by == stop_reason::rounds_done);
      CHECK(run.model_hash == undelayed.model_hash);
      CHECK(run.virtual_seconds >= 18);
    }
  }
}

TEST_CASE("emulated delays: a deadline that they outlast names one that would do") {
  const std::regex advice("set rounds.deadline: ([0-9]+s)");
  for (const auto& topology : actors::swarm_topologies) {
    for (const std::string_view delay : {"faults.work=10s; faults.slow=1", delays[1], delays[2]}) {
      INFO(topology.name, ": ", delay);
      const auto run = run_small({topology.settings, delay, "rounds.deadline=2s"});
      CHECK(run.stopped_by == stop_reason::quorum_lost);
      std::smatch found;
      REQUIRE(std::regex_search(run.detail, found, advice));
      CHECK(run_small({topology.settings, delay, "rounds.deadline=" + found.str(1)}).succeeded());
    }
  }
}

TEST_CASE("emulated delays: a silent node or a dead link still runs into the deadline") {
  for (const std::string_view topology :
       {"topology.kind=star", "topology.kind=mesh", "topology.kind=mesh; coordination.mode=vote"}) {
    for (const std::string_view delay : delays) {
      for (const std::string_view fault :
           {"adversaries.count=2; adversaries.attack=drop", "links.emulate.loss=1"}) {
        INFO(topology, "; ", delay, "; ", fault);
        const auto run = run_small({topology, delay, fault, "swarm.nodes=4; rounds.quorum=1"});
        CHECK(run.stopped_by == stop_reason::quorum_lost);
        CHECK(run.virtual_seconds < 1'000);
        CHECK(run.detail.find("rounds.deadline") == std::string::npos);
      }
    }
  }
}

TEST_CASE("emulated delays: peers give up on a silent node together") {
  for (const std::string_view swarm :
       {"swarm.nodes=7; topology.kind=mesh", "swarm.nodes=24; topology.kind=mesh",
        "swarm.nodes=12; topology.kind=gossip; topology.fanout=4"}) {
    for (const std::string_view delay :
         {delays[0], delays[1], delays[2], "links.emulate.latency=3s; links.emulate.jitter=2s"}) {
      INFO(swarm, "; ", delay);
      const auto run =
          run_small({swarm, delay, "rounds.max=4", "adversaries.count=1; adversaries.attack=drop",
                     "aggregation.rule=auto; aggregation.byzantine=1"});
      CHECK_MESSAGE(run.succeeded(), run.detail);
      CHECK(run.warnings.size() == 1);  // of the silent node, and of no other
    }
  }
}

TEST_CASE("emulated delays: a vote that they outlast names a wait that would do") {
  constexpr auto vote =
      "swarm.nodes=4; topology.kind=mesh; coordination.mode=vote; "
      "links.emulate.latency=60s";
  CHECK(run_small({vote}).succeeded());
  const auto run = run_small({vote, "coordination.wait=1s"});
  CHECK(run.stopped_by == stop_reason::quorum_lost);
  CHECK(run.detail.ends_with("set coordination.wait: 60s"));
  CHECK(run_small({vote, "coordination.wait=60s"}).succeeded());
}

TEST_CASE("emulated delays: a deadline that is set passes") {
  const auto run = run_small({"topology.kind=star; rounds.deadline=2s", delays[0]});
  CHECK(run.stopped_by == stop_reason::quorum_lost);
  CHECK(run.detail.ends_with("take up to 10 s in a round, so set rounds.deadline: 40s"));
}

TEST_CASE("emulated delays: the default deadline waits for a program's own links") {
  const auto run_with = [](const round_options& rounds) {
    return swarm_builder()
        .nodes(3)
        .topology(topology::star{})
        .rounds(rounds)
        .links([](messages::node_id, std::size_t) { return std::make_unique<distant_link>(); })
        .build()
        .train(model::softmax{}, strategy::sgd{}, dataset::digits{.samples = 100})
        .virtual_time()
        .run();
  };
  CHECK(run_with({.max = 2, .deadline = 3s}).stopped_by == stop_reason::quorum_lost);
  CHECK(run_with({.max = 2}).stopped_by == stop_reason::rounds_done);
}

TEST_CASE("emulated delays: a snapshot resumes whether or not the next run waits") {
  outcome run{.options =
                  read_options(small_task, {"rounds.max=6; faults.work=300ms; faults.slow=1"})};
  run.options.checkpoint.every = checkpoint_every;
  run.result = run_plan(actors::prepare(run.options).run, run.checkpoints);
  CHECK(resumed(run, run.checkpoints.at(0)).model_hash == run.result.model_hash);
  run.options.rounds.deadline_given = true;
  CHECK(resumed(run, run.checkpoints.at(0)).model_hash == run.result.model_hash);
}

TEST_CASE("emulated delays: a snapshot of a run that did not wait goes on without waiting") {
  for (const std::string_view links :
       {"links.emulate.latency=1s; links.emulate.jitter=2s; links.emulate.loss=0.2",
        "links.emulate.latency=600ms; links.emulate.jitter=200ms; coordination.mode=vote"}) {
    INFO(links);
    const auto fresh = read_options(
        small_task, {"swarm.nodes=4; topology.kind=mesh; rounds.max=6; rounds.quorum=0.7",
                     "rounds.deadlines_missed_max=50", links});
    outcome run{.options = deploy::with_defaults(fresh, default_set::stored)};
    run.options.checkpoint.every = checkpoint_every;
    run.options.rounds.deadline_given = true;
    run.result = run_plan(actors::prepare(run.options).run, run.checkpoints);
    run.options.rounds.deadline_given = false;
    CHECK(resumed(run, run.checkpoints.at(0)).model_hash == run.result.model_hash);
    std::vector<actors::checkpoint> none;
    CHECK(run_plan(actors::prepare(fresh).run, none).model_hash != run.result.model_hash);
  }
}

TEST_CASE("pairs: the default deadline waits for emulated delays with every feature" *
          doctest::test_suite("slow")) {
  for (const auto& topology : topologies) {
    for (const auto& f : features) check_slowed({&topology, &f});
  }
}
