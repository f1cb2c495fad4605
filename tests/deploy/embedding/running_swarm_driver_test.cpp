#include <cblas.h>
#include <doctest/doctest.h>
#include <prometheus/text_serializer.h>

#include <filesystem>
#include <future>
#include <memory>
#include <span>
#include <stdexcept>
#include <utility>
#include <vector>

#include "actors/core/checkpoint/live_changes.hpp"
#include "actors/metrics/collector_driver.hpp"
#include "actors/simulator/swarm_features.hpp"
#include "tests/deploy/embedding/small_training.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// On virtual time, where a change from an observer always falls into the same round.
run_result changed_after(std::uint64_t round, training what,
                         const std::function<void(running_swarm&)>& change) {
  std::promise<running_swarm*> started;
  what.virtual_time().on_round([&](const round_report& r) {
    if (r.round == round) change(*started.get_future().get());
  });
  auto handle = what.start();
  started.set_value(&handle);
  return handle.wait();
}

std::string rejection_of(const auto& answer) {
  return answer ? "" : answer.error();
}

bool mentions(const std::string& text, const char* part) {
  return text.find(part) != std::string::npos;
}

std::ptrdiff_t entries_in(const char* folder) {
  return std::distance(std::filesystem::directory_iterator(folder), {});
}

/// Throws at the first request for its state after `fails` has been set.
class unsaved_node final : public optimizers::strategy {
 public:
  explicit unsaved_node(bool* fails) : fails_(fails) {}
  optimizers::proposal propose(messages::round_number /*round*/) override {
    return {.parameters = at_, .base = at_, .samples = {1}};
  }
  void adopt(const messages::combination& heard, messages::round_number /*round*/) override {
    at_ = heard.parameters;
  }
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {}; }
  [[nodiscard]] messages::tensor parameters() const override { return at_; }
  bool exchange(optimizers::state& /*s*/) override {
    if (std::exchange(*fails_, false)) throw std::runtime_error("no room for the state");
    return false;
  }

 private:
  bool* fails_;
  messages::tensor at_{std::span<const float>(std::vector<float>{1})};
};

}  // namespace

TEST_CASE("a started swarm gives the result of run, to every observer") {
  int calls = 0;
  auto what = small_training("topology.kind=mesh");
  const auto expected = what.run();
  what.on_round([&](auto&) { ++calls; }).on_round([&](auto&) { calls += 10; });
  const auto result = changed_after(2, what, [&](running_swarm& swarm) {
    CHECK(swarm.model().round == 2);
    swarm.remove_observer(swarm.observe([&](auto&) { calls += 1000; }));
    swarm.observe([&](const round_report& r) { calls += r.round > 2 ? 100 : 0; });
  });
  CHECK(calls == 466);
  CHECK(result.model_hash == expected.model_hash);
}

TEST_CASE("a handle takes changes at once, none after the end, and passes errors on") {
  auto swarm = small_training("topology.kind=star; rounds.max=1000000").start();
  CHECK(swarm.remove_node({2}));
  CHECK(swarm.add_nodes(2));
  CHECK_FALSE(swarm.add_nodes(0));
  CHECK_FALSE(swarm.add_nodes(1000));  // more than there are examples
  CHECK_FALSE(swarm.add_nodes(~std::size_t{0}));
  CHECK(swarm.nodes() == 9);
  swarm.pause();
  swarm.stop();
  CHECK(swarm.wait().stopped_by == stop_reason::interrupted);
  CHECK(rejection_of(swarm.control()->retire({1})) == "no run is under way");
  swarm = small_training("topology.kind=star").resume("missing").start();
  CHECK_FALSE(swarm.add_nodes(1));
  CHECK_THROWS_AS(swarm.wait(), invalid_swarm);
}

TEST_CASE("a stopped swarm reports no further round") {
  const auto result = changed_after(2, small_training("topology.kind=star"),
                                    [](running_swarm& swarm) { swarm.stop(); });
  CHECK(result.stopped_by == stop_reason::interrupted);
  CHECK(result.rounds == 2);
}

TEST_CASE("asynchronous peers do not wait for a removed node") {
  const auto result = changed_after(
      1,
      small_training("topology.kind=gossip; topology.fanout=1; rounds.mode=asynchronous; "
                     "rounds.max=60; links.emulate.loss=0.5"),
      [](running_swarm& swarm) { CHECK(swarm.remove_node({1})); });
  CHECK(result.rounds == 60);
  CHECK(result.virtual_seconds < 35);  // it may wait three deadlines once, but not in each round
}

TEST_CASE("a copy of a training has its own control") {
  auto first = small_training("topology.kind=mesh").virtual_time();
  auto second = first;
  second.on_round([&](auto&) { CHECK_FALSE(first.control()->retire({3})); });
  CHECK(second.run().per_round.back().live_nodes == 7);
}

TEST_CASE("a pause holds the rounds and their clock, and changes no result") {
  for (const bool virtual_time : {true, false}) {
    auto what = small_training("topology.kind=mesh; faults.work=2ms").virtual_time(virtual_time);
    const auto expected = what.run();
    std::promise<running_swarm*> started;
    std::promise<void> paused;
    what.on_round([&](const round_report& r) {
      if (r.round != 2) return;
      started.get_future().get()->pause();
      paused.set_value();
    });
    const auto began = std::chrono::steady_clock::now();
    auto swarm = what.start();
    started.set_value(&swarm);
    paused.get_future().wait();
    CHECK_FALSE(swarm.wait_for(100ms));
    CHECK_FALSE(swarm.wait_for(std::chrono::milliseconds::min()));
    CHECK(swarm.model().round == 2);
    swarm.resume();
    CHECK(swarm.wait_for(std::chrono::milliseconds::max()));
    const auto result = swarm.wait();
    CHECK(result.model_hash == expected.model_hash);
    CHECK(result.trace_hash == expected.trace_hash);
    const std::chrono::duration<double> unpaused = std::chrono::steady_clock::now() - began - 100ms;
    CHECK((virtual_time || result.seconds <= unpaused.count()));
  }
}

TEST_CASE("a node cannot be removed where the swarm needs it") {
  const std::vector<std::pair<std::string, const char*>> cases{
      {"topology.kind=mesh; coordination.mode=vote", "voters is fixed"},
      {"topology.kind=star; secure_aggregation.enabled=true", "secure_aggregation"},
      {"topology.kind=mesh; aggregation.rule=krum; aggregation.byzantine=2", "at least 7 updates"},
      {"topology.kind=ring; aggregation.byzantine=1", "at least 3 updates"},
      {"topology.kind=star; aggregation.byzantine=2; rounds.quorum=0.6", "at least 5 updates"},
      {"topology.kind=star; aggregation.rule=fltrust; aggregation.trusted=0", "trusted node"},
      {"topology.kind=star; rounds.mode=asynchronous; rounds.buffer=7", "rounds.buffer"},
      {"topology.kind=star; swarm.nodes=1", "no node would work"}};
  for (const auto& one : cases) {
    std::string why;
    const auto result = changed_after(1, small_training(one.first), [&](running_swarm& swarm) {
      why = rejection_of(swarm.remove_node({0}));
    });
    CHECK_MESSAGE(mentions(why, one.second), one.first, ": ", why);
    CHECK(result.succeeded());
  }
}

TEST_CASE("a rule cannot be changed to one that needs a removed node") {
  const auto result =
      changed_after(1, small_training("topology.kind=mesh"), [](running_swarm& swarm) {
        aggregation_options defence;
        CHECK(swarm.remove_node({0}));
        defence.rule = rule::trimmed_mean{3};
        CHECK_FALSE(swarm.control()->change(defence));
        defence.rule = rule::trimmed_mean{2};
        CHECK(swarm.control()->change(defence));
        CHECK(swarm.add_nodes(2));
      });
  CHECK(result.per_round.back().live_nodes == 8);
  CHECK(result.rule.starts_with("trimmed_mean"));
}

TEST_CASE("a swarm that grows keeps its model and its server optimizer") {
  // With whole shares of equal size as batches, a round does not depend on the number of nodes.
  for (const char* kind : {"star", "mesh"}) {
    const auto what =
        small_training(std::string("swarm.nodes=4; strategy.batch=120; strategy.local_steps=1; "
                                   "server.kind=nesterov; rounds.max=10; topology.kind=") +
                       kind);
    const auto expected = training(what).run();
    added_nodes added;
    const auto result =
        changed_after(2, what, [&](running_swarm& swarm) { added = swarm.add_nodes(8).value(); });
    CHECK(added.first.value == 4);
    CHECK(result.per_round.at(added.round - 2).live_nodes == 4);
    CHECK(result.per_round.at(added.round - 1).live_nodes == 12);
    CHECK(result.loss ==
          doctest::Approx(expected.loss).epsilon(1e-6));  // float sums in another order
    CHECK(result.model_scope == expected.model_scope);
  }
}

TEST_CASE("a node that cannot hand over its state to a larger swarm is named in the result") {
  bool fails = false;
  const auto what = swarm_builder().nodes(3).build().train(
      [&fails](messages::node_id) { return std::make_unique<unsaved_node>(&fails); });
  const auto result = changed_after(2, training(what).max_rounds(20), [&](running_swarm& swarm) {
    CHECK(swarm.add_nodes(1));
    fails = true;
  });
  CHECK(result.nodes == 4);
  CHECK(result.restarts == 1);
  REQUIRE(result.warnings.size() == 1);
  CHECK(mentions(result.warnings[0], "could not hand over its state: no room for the state"));
}

TEST_CASE("growth works with every feature in every topology, or is rejected and changes nothing" *
          doctest::test_suite("slow")) {
  std::size_t grown = 0;
  for (const auto& topology : actors::swarm_topologies) {
    for (const auto& feature : actors::swarm_features) {
      INFO(topology.name, " ", feature.name);
      const auto settings =
          actors::merge_settings({topology.settings, feature.settings, feature.needs});
      const auto options = settings ? deploy::small_swarm_reader().read(*settings) : std::nullopt;
      if (!options) continue;
      auto what = training(*options, {}, {}).max_rounds(16).virtual_time().on_news([](auto&) {});
      run_result plain;
      try {
        plain = what.run();
      } catch (const invalid_swarm&) {
        continue;
      }
      bool accepted = false;
      const auto result = changed_after(
          1, what, [&](running_swarm& swarm) { accepted = static_cast<bool>(swarm.add_nodes(3)); });
      CHECK(result.stopped_by == plain.stopped_by);
      CHECK(result.per_round.size() == plain.per_round.size());
      CHECK(result.adversaries == plain.adversaries);
      CHECK(result.restarts == plain.restarts);
      CHECK(result.model.size() == plain.model.size());
      CHECK(result.model.all_finite());
      CHECK(result.nodes == plain.nodes + (accepted ? 3 : 0));
      if (!accepted) CHECK(result.trace_hash == plain.trace_hash);
      grown += accepted ? 1 : 0;
    }
  }
  CHECK(grown > 200);
}

TEST_CASE("added and removed nodes last across a checkpoint, and the report verifies") {
  const support::scratch_folder folder;
  const auto file = folder.path() / "state";
  const auto change = [](running_swarm& swarm) {
    CHECK(swarm.add_nodes(3));
    CHECK(swarm.remove_node({1}));
  };
  for (const char* settings : {"topology.kind=star", "topology.kind=mesh; adversaries.count=1"}) {
    auto what = small_training(settings).virtual_time().checkpoint(file, 2).on_news([](auto&) {});
    const auto whole = changed_after(1, training(what).max_rounds(12), change);
    const auto first =
        changed_after(1, training(what).max_rounds(8).report(folder.path() / "run"), change);
    CHECK(verify_run(folder.path() / "run").intact());
    what.resume(file).max_rounds(10).run();
    const auto rest = what.max_rounds(12).run();
    CHECK(rest.per_round.back().live_nodes == 9);
    CHECK(rest.model_hash == whole.model_hash);
    CHECK(rest.run_id == first.run_id);
  }
  actors::checkpoint damaged{{1}, {{}, {}}};
  for (const char* note : {"", "0", "3", "2 retire 1", "2 leave 1 1"}) {
    damaged.notes[actors::live_changes_note] = note;
    CHECK_THROWS_AS(static_cast<void>(actors::with_live_changes({}, damaged)), invalid_swarm);
  }
}

TEST_CASE("one collector shows several swarms, each name once") {
  const auto collector = std::make_shared<metrics_collector>();
  auto ants = small_training("swarm.name=ants").collect_metrics(collector);
  changed_after(1, ants, [&](running_swarm&) { CHECK_THROWS_AS(ants.run(), invalid_swarm); });
  ants.max_rounds(2).run();
  small_training("swarm.name=bees").collect_metrics(collector).run();
  const auto text = [&] { return prometheus::TextSerializer().Serialize(collector->Collect()); };
  CHECK(mentions(
      text(),
      "starling_rounds_total{swarm=\"ants\"} 2\nstarling_rounds_total{swarm=\"bees\"} 6\n"));
  collector->remove("ants");
  CHECK_FALSE(mentions(text(), "ants"));
}

TEST_CASE("a hundred swarms leave threads, descriptors and OpenBLAS as they were") {
  const int blas_threads = openblas_get_num_threads();
  openblas_set_num_threads(2);
  const auto what = small_training("topology.kind=mesh; rounds.max=1000000").metrics("127.0.0.1:0");
  const auto threads = entries_in("/proc/self/task");
  const auto descriptors = entries_in("/proc/self/fd");
  for (int i = 0; i < 50; ++i) {
    auto grown = what.start();
    auto paused = what.start();
    CHECK(grown.add_nodes(1));
    paused.pause();
  }
  // Linux may list a thread for a moment after it has been joined.
  const auto limit = std::chrono::steady_clock::now() + 10s;
  while (entries_in("/proc/self/task") > threads && std::chrono::steady_clock::now() < limit)
    std::this_thread::yield();
  CHECK(entries_in("/proc/self/task") <= threads);
  CHECK(entries_in("/proc/self/fd") == descriptors);
  CHECK(openblas_get_num_threads() == 2);
  openblas_set_num_threads(blas_threads);
}
