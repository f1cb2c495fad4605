#include "actors/jobs/worker/worker_actor.hpp"

#include <stdexcept>

#include <doctest/doctest.h>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/owner_driver.hpp"
#include "actors/network/peer/memory_link_actor.hpp"
#include "tests/actors/jobs/worker/assignments.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::worker_testing;
using namespace std::chrono_literals;

namespace {

struct virtual_time_config : caf::actor_system_config {
  virtual_time_config() { set("scheduler.policy", caf::atom("testing")); }
};

/// Reverses its input. "crash" throws, and "slow" takes an hour.
shard_outcome reverse_input(const shard_work& work, const executor_hooks& /*hooks*/) {
  const std::string input(text_of(work.input));
  if (input == "crash") throw std::runtime_error("no more processes");
  return {.result = {task_status::ok, {input.rbegin(), input.rend()}},
          .simulated_time = input == "slow" ? 1h : 0h};
}

/// A real worker and two real peers on virtual time. The test plays the dispatcher.
struct worker_on_virtual_time {
  std::vector<messages::shard_results> batches;
  std::vector<messages::shared_bytes> fetched;
  std::optional<worker_ended> ended;
  int executors_made = 0;

  virtual_time_config config;
  caf::actor_system system{config};
  scoped_owner owner{system, {}};
  caf::scheduler::test_coordinator& scheduler =
      dynamic_cast<caf::scheduler::test_coordinator&>(system.scheduler());
  peer_handle server = new_peer(1);
  peer_handle own_peer = new_peer(2);
  peer_application_handle dispatcher;
  worker_handle worker;

  worker_on_virtual_time() {
    // CAF dereferences a null pointer if a function is spawned without arguments.
    dispatcher = system.spawn(
        [this](int) -> peer_application_handle::behavior_type {
          return {[this](const from_peer& message) { record(message.event); }};
        },
        0);
    caf::anon_send(server, set_application{dispatcher});
    worker_setup setup{{.identity = identity_from(entropy_from_seed(2)), .instance = "one"}};
    setup.make_executor = [this] {
      ++executors_made;
      return reverse_input;
    };
    setup.on_end = [this](const worker_ended& end) { ended = end; };
    worker = spawn_worker(*owner, own_peer, setup);
    spawn_memory_link(*owner, {server, {1}, {.role = "worker"}},
                      {own_peer, {1}, {.role = "server"}});
    scheduler.run();
  }
  worker_on_virtual_time(const worker_on_virtual_time&) = delete;
  worker_on_virtual_time& operator=(const worker_on_virtual_time&) = delete;
  ~worker_on_virtual_time() {
    caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(dispatcher, caf::exit_reason::user_shutdown);
    for (const auto& peer : {server, own_peer})
      caf::anon_send_exit(peer, caf::exit_reason::user_shutdown);
    scheduler.run();
  }

  peer_handle new_peer(std::uint64_t seed) {
    return spawn_peer(
        *owner,
        worker_peer_options(identity_from(entropy_from_seed(seed)), entropy_from_seed(seed + 10)),
        simulated_environment());
  }
  void record(const peer_event& event) {
    if (const auto* arrived = std::get_if<content_arrived>(&event))
      fetched.push_back(arrived->bytes);
    const auto* received = std::get_if<message_received>(&event);
    if (received == nullptr) return;
    const auto message = *messages::decode_worker_message(received->payload);
    if (const auto* results = std::get_if<messages::shard_results>(&message))
      batches.push_back(*results);
  }
  void command(peer_command what) {
    caf::anon_send(server, to_peer{std::move(what)});
    scheduler.run();
  }
  void send(const messages::dispatcher_message& message) {
    command(send_message{{1}, encode_job_message(message).at(0)});
  }
  void pass(messages::duration time) {
    for (; time > 0s; time -= 250ms) {
      scheduler.clock().advance_time(250ms);
      scheduler.run();
    }
  }
  [[nodiscard]] std::vector<std::string> outputs() const {
    std::vector<std::string> texts;
    for (const auto& batch : batches) {
      for (const auto& result : batch.results) texts.emplace_back(text_of(result.output.bytes));
    }
    return texts;
  }
};

}  // namespace

TEST_CASE_FIXTURE(worker_on_virtual_time, "quick shards of one message are answered in one") {
  send({.assignments = {assignment(0, "a"), assignment(1, "b"), assignment(2, "c")}});
  CHECK(outputs() == std::vector<std::string>{"a", "b", "c"});
  CHECK(batches.size() == 1);
}

TEST_CASE_FIXTURE(worker_on_virtual_time,
                  "a sandbox crash fails one shard, and a new one goes on") {
  send({.assignments = {assignment(0, "a"), assignment(1, "crash"), assignment(2, "c")}});
  CHECK(outputs() ==
        std::vector<std::string>{"a", "the worker's sandbox has crashed: no more processes", "c"});
  CHECK(executors_made == 2);
  CHECK_FALSE(ended);
}

TEST_CASE_FIXTURE(worker_on_virtual_time,
                  "a shard waits behind a slow one until that is released") {
  send({.assignments = {assignment(0, "slow"), assignment(1, "b")}});
  pass(5s);
  CHECK(batches.empty());
  send({.released = {shard(0)}});
  pass(250ms);
  CHECK(outputs() == std::vector<std::string>{"b"});
  CHECK(executors_made == 1);
}

TEST_CASE_FIXTURE(worker_on_virtual_time, "a large input and a large output travel as content") {
  const std::string large = 'a' + std::string(300'000, 'x');
  const std::string reversed(large.rbegin(), large.rend());
  command(put_content{id_of(large), shared(large)});
  auto work = assignment(0);
  work.input = {large.size(), {}, sha256(large)};
  send({.assignments = {work}});
  CHECK(batches.at(0).results.at(0).output.hash == sha256(reversed));
  command(fetch_content{id_of(reversed)});
  CHECK((fetched.at(0) == shared(reversed)));
}

TEST_CASE_FIXTURE(worker_on_virtual_time, "a worker that is stopped in a long shard ends at once") {
  send({.assignments = {assignment(0, "slow")}});
  caf::anon_send(worker, stop_worker{});
  scheduler.run();
  REQUIRE(ended);
  CHECK(ended->error.empty());
}
