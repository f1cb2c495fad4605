#include "actors/core/spawn/spawn_actor.hpp"

#include <doctest/doctest.h>

#include <future>
#include <latch>
#include <numeric>
#include <thread>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/health_driver.hpp"
#include "actors/core/spawn/runtime_driver.hpp"

using namespace starling;
using namespace starling::actors;
using namespace std::chrono_literals;

namespace {

using step_handle = caf::typed_actor<caf::reacts_to<int>>;

/// Calls `step` for each message, and `ended` at its exit.
class stepping_actor : public step_handle::base {
 public:
  stepping_actor(caf::actor_config& config, std::function<void(int)> step,
                 std::function<void()> ended)
      : step_handle::base(config), step_(std::move(step)), ended_(std::move(ended)) {}

  behavior_type make_behavior() override {
    return {[this](int number) { step_(number); }};
  }
  void on_exit() override { ended_(); }

 private:
  std::function<void(int)> step_;
  std::function<void()> ended_;
};

step_handle spawn_stepping(
    actor_owner& owner, child_spec spec, std::function<void(int)> step,
    std::function<void()> ended = [] {}) {
  return spawn_actor<stepping_actor>(owner, spec, std::move(step), std::move(ended));
}

void lack_memory(int /*number*/) {
  throw std::bad_alloc();
}

}  // namespace

TEST_CASE("an owner ends its actors on any thread, and waits for them") {
  const auto before = figures_of(actor_kind::worker);
  std::atomic<int> ended = 0;
  const actor_runtime runtime({.threads = 2}, {"the test"});
  std::vector<step_handle> kept;
  for (const auto start :
       {actor_start::at_once, actor_start::with_first_message, actor_start::on_own_thread}) {
    kept.push_back(spawn_stepping(
        runtime.owner(), {actor_kind::worker, on_failure::escalate, start}, [](int) {},
        [&] { ++ended; }));
  }
  CHECK(figures_of(actor_kind::worker).running == before.running + 3);
  runtime.end_actors();
  CHECK(ended == 3);
  kept.push_back(spawn_stepping(
      runtime.owner(), {actor_kind::worker}, [](int) {}, [&] { ++ended; }));
  runtime.owner().wait_for_actors();
  CHECK(ended == 4);
  CHECK(figures_of(actor_kind::worker).running == before.running);
  CHECK_FALSE(runtime.owner().has_failed());
}

TEST_CASE("a failure reaches the owner and its parent with its kind and its cause") {
  const actor_runtime runtime({.threads = 0}, {"the run"});
  const scoped_owner host(runtime.system(),
                          {.name = "the host", .parent = runtime.owner().shared_from_this()});
  const auto restarted =
      spawn_stepping(*host, {actor_kind::channel, on_failure::restart}, lack_memory);
  const auto vital = spawn_stepping(*host, {actor_kind::muster}, lack_memory);
  caf::anon_send(restarted, 1);
  host->wait_for_actors();
  CHECK_FALSE(host->has_failed());
  caf::anon_send(vital, 1);
  host->wait_for_actors();
  REQUIRE(runtime.owner().has_failed());
  try {
    runtime.owner().throw_if_failed();
  } catch (const actor_failure& failure) {
    CHECK(failure.kind == actor_kind::muster);
    CHECK(failure.origin.cause == run_cause::out_of_memory);
    CHECK(std::string(failure.what()).starts_with("the host has failed: out of memory"));
  }
}

TEST_CASE("an exit with an error and an exception at the exit are failures too") {
  const actor_runtime runtime({.threads = 0}, {"the test"});
  const auto actor = spawn_stepping(
      runtime.owner(), {actor_kind::hub}, [](int) {}, [] {});
  caf::anon_send(caf::actor_cast<caf::actor>(actor),
                 caf::make_error(caf::sec::runtime_error, std::string("rejected")));
  runtime.owner().wait_for_actors();
  CHECK_THROWS_WITH(runtime.owner().throw_if_failed(),
                    "the test has failed: rejected (in its hub actor)");

  const scoped_owner other(runtime.system(), {"another"});
  const auto kept = spawn_stepping(
      *other, {actor_kind::hub}, [](int) {}, [] { throw std::runtime_error("too late"); });
  other.end_actors();
  CHECK_THROWS_WITH(other->throw_if_failed(), "another has failed: too late (in its hub actor)");
}

TEST_CASE("no message from another process ends an actor that it can reach") {
  const actor_runtime runtime({.threads = 0}, {"the host"});
  int heard = 0;
  const auto actor =
      spawn_stepping(runtime.owner(), {actor_kind::reception}, [&](int) { ++heard; });
  caf::anon_send_exit(actor, caf::exit_reason::kill);
  caf::anon_send(caf::actor_cast<caf::actor>(actor), caf::make_error(caf::sec::runtime_error));
  caf::anon_send(actor, 1);
  runtime.end_actors();
  CHECK(heard == 1);
  CHECK_FALSE(runtime.owner().has_failed());
}

TEST_CASE("messages are counted while they wait, and not after their actor has ended") {
  const actor_timing timing;
  const auto before = figures_of(actor_kind::verifier);
  const actor_runtime runtime({.threads = 0}, {"the test"});
  constexpr int sent = 100 * messages_per_sample;
  constexpr int handled = sent / 2;
  const auto actor = spawn_stepping(runtime.owner(), {actor_kind::verifier}, [](int number) {
    if (number == handled) throw std::runtime_error("enough");
  });
  for (int number = 1; number <= sent; ++number) caf::anon_send(actor, number);
  CHECK(figures_of(actor_kind::verifier).waiting == before.waiting + sent);
  runtime.owner().wait_for_actors();
  caf::anon_send(actor, 0);
  const auto after = figures_of(actor_kind::verifier);
  CHECK(after.waiting == before.waiting);
  CHECK(after.in_handler == 0);
  CHECK(after.messages == before.messages + handled);
  CHECK(after.failures == before.failures + 1);
  const auto samples = [](const time_histogram& times) {
    return std::reduce(times.counts.begin(), times.counts.end());
  };
  CHECK(samples(after.mailbox_time) == samples(before.mailbox_time) + 50);
  CHECK(samples(after.handler_time) == samples(before.handler_time) + 50);
}

TEST_CASE("the health check names a service that is silent or has failed") {
  const actor_runtime runtime({}, {"the site", escalation::end_process});
  std::latch released(1);
  const auto site = spawn_stepping(runtime.owner(), {actor_kind::site}, [&](int number) {
    number == 1 ? released.wait() : lack_memory(number);
  });
  CHECK(health_problem(10min).empty());
  caf::anon_send(site, 1);
  CHECK(health_problem(0s) == "the site actor of the site does not answer");
  released.count_down();
  CHECK(health_problem(10min).empty());
  caf::anon_send(site, 2);
  runtime.owner().wait_for_actors();
  CHECK(health_problem(0s) == "the site has failed");
}

TEST_CASE("a run is healthy while a node's long step has its only thread") {
  const actor_runtime runtime({}, {"the run"});
  std::latch computing(1);
  std::latch released(1);
  const auto supervisor = spawn_stepping(runtime.owner(), {actor_kind::supervisor}, [](int) {});
  const auto node = spawn_stepping(runtime.owner(), {actor_kind::node}, [&](int) {
    computing.count_down();
    released.wait();
  });
  caf::anon_send(node, 1);
  computing.wait();
  CHECK(health_problem(0s).empty());
  released.count_down();
  runtime.end_actors();
}

TEST_CASE("an idle actor takes a message without its mailbox, and a busy one does not") {
  const actor_runtime runtime({.threads = 0}, {"the test"});
  std::vector<int> heard;
  const auto handle = spawn_stepping(runtime.owner(), {actor_kind::link},
                                     [&](int number) { heard.push_back(number); });
  auto& actor =
      dynamic_cast<supervised<stepping_actor>&>(*caf::actor_cast<caf::abstract_actor*>(handle));
  auto& unit = *runtime.system().dummy_execution_unit();
  const auto take = [&](int number) {
    return actor.handle_if_idle(unit, [&] {
      heard.push_back(number);
      caf::anon_send(handle, number + 1);
    });
  };
  CHECK_FALSE(take(1));  // it has not begun
  runtime.owner().wait_for_actors();
  CHECK(take(2));
  CHECK_FALSE(take(4));
  runtime.owner().wait_for_actors();
  CHECK(heard == std::vector{2, 3});
  CHECK(actor.handle_if_idle(unit, [] { throw std::out_of_range("no such row"); }));
  CHECK_FALSE(take(5));
  CHECK_THROWS_AS(runtime.owner().throw_if_failed(), std::out_of_range);
}
