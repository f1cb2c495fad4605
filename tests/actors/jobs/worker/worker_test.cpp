#include "actors/jobs/worker/worker.hpp"

#include <doctest/doctest.h>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "tests/actors/jobs/worker/assignments.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::worker_testing;
using namespace std::chrono_literals;
using messages::shard_progress;

namespace {

template <class Message>
std::vector<Message> sent(const worker_effects& effects) {
  std::vector<Message> found;
  for (const auto& command : all<send_message>(effects)) {
    const auto message = messages::decode_worker_message(command.payload);
    REQUIRE(message);
    if (const auto* one = std::get_if<Message>(&*message)) found.push_back(*one);
  }
  return found;
}

messages::worker_status status_in(const worker_effects& effects) {
  const auto statuses = sent<messages::worker_status>(effects);
  REQUIRE(statuses.size() == 1);
  return statuses[0];
}

messages::peer_id server_id(std::uint64_t seed) {
  return identity_from(entropy_from_seed(seed))->id();
}

/// A core on virtual time, and the server's side of its connection.
struct driven_worker {
  messages::time_point now{};
  worker_core core;
  session_id session{};
  std::uint64_t sequence = 0;

  explicit driven_worker(worker_options options = {}) : core(completed(std::move(options)), now) {}

  static worker_options completed(worker_options options) {
    options.identity = identity_from(entropy_from_seed(1));
    options.instance = "instance";
    return options;
  }
  worker_effects step(worker_event event) { return core.step(std::move(event), now, {}); }
  worker_effects join(std::uint64_t server = 2) {
    ++session.value;
    return step(peer_joined{session, server_id(server), {}, "server"});
  }
  worker_effects leave(close_cause cause = {close_reason::link_closed}) {
    return step(peer_left{session, server_id(2), std::move(cause)});
  }
  worker_effects receive(messages::dispatcher_message message) {
    message.sequence = ++sequence;
    return step(message_received{session, server_id(2), encode_job_message(message).at(0)});
  }
  void connect() {
    join();
    receive({});
  }
  run_number assign(std::uint32_t number) {
    return all<start_run>(receive({.assignments = {assignment(number)}})).at(0).run;
  }
  /// Checks that the next deadline is `after` from now, and goes there.
  worker_effects wait(messages::duration after) {
    now += after;
    REQUIRE((core.next_deadline() == now));
    return step(worker_deadline_passed{});
  }
};

}  // namespace

TEST_CASE("a worker repeats its status every second until it is answered, then every ten") {
  driven_worker worker({.name = "one", .capabilities = {"gpu"}, .memory_mb = 100});
  CHECK_FALSE(worker.core.next_deadline());
  worker.step(machine_load{25, 2000, 1.5});
  const auto status = status_in(worker.join());
  CHECK((status == messages::worker_status{"instance", 0, 16, {"one", 25, 100, 1.5, {"gpu"}}}));
  CHECK((status_in(worker.wait(1s)) == status));
  CHECK(all<worker_registered>(worker.receive({})).size() == 1);
  CHECK(worker.receive({}).empty());
  CHECK(status_in(worker.wait(10s)).seen == 2);
  CHECK(status_in(worker.receive({.status_wanted = true})).seen == 3);
}

TEST_CASE("results that are ready together share a message, and short shards need no status") {
  driven_worker worker;
  worker.connect();
  worker.now += 5s;
  for (const auto run : {worker.assign(0), worker.assign(1)})
    CHECK(worker.step(run_finished{run, {}}).empty());
  const auto effects = worker.wait(0s);
  CHECK(effects.size() == 1);
  CHECK(sent<messages::shard_results>(effects).at(0).results.size() == 2);
  worker.receive({.released = {shard(0), shard(1)}});
  CHECK(status_in(worker.wait(5s)).held.empty());
}

TEST_CASE("a worker reports a long shard once it has started, and then every second") {
  driven_worker worker;
  worker.connect();
  const auto run = worker.assign(0);
  worker.assign(1);
  const std::vector<messages::held_shard> held{{shard(0), shard_progress::started},
                                               {shard(1), shard_progress::queued}};
  CHECK((status_in(worker.wait(100ms)).held == held));
  CHECK((status_in(worker.wait(1s)).held == held));
  worker.step(run_finished{run, {}});
  CHECK(sent<messages::shard_results>(worker.wait(worker_result_delay)).size() == 1);
  const std::vector<messages::held_shard> later{{shard(1), shard_progress::started},
                                                {shard(0), shard_progress::finished}};
  CHECK((status_in(worker.wait(100ms - worker_result_delay)).held == later));
}

TEST_CASE("a repeated assignment is not computed again, and a release cancels a running shard") {
  driven_worker worker;
  worker.connect();
  worker.step(run_finished{worker.assign(0), {}});
  const auto running = worker.assign(1);
  CHECK(worker.receive({.assignments = {assignment(0), assignment(1)}}).empty());
  CHECK((all<cancel_run>(worker.receive({.released = {shard(1)}})).at(0).run == running));
}

TEST_CASE("a shard that ends without a connection is listed on the next one, and sent on request") {
  driven_worker worker;
  worker.connect();
  const auto run = worker.assign(0);
  CHECK(worker.leave().empty());
  CHECK(worker.step(run_finished{run, {}}).empty());
  CHECK_FALSE(worker.core.next_deadline());
  const auto status = status_in(worker.join());
  CHECK(status.seen == 0);
  CHECK((status.held == std::vector<messages::held_shard>{{shard(0), shard_progress::finished}}));
  worker.receive({.results_wanted = {shard(0)}});
  CHECK((sent<messages::shard_results>(worker.wait(0s)).at(0).results.at(0).id == shard(0)));
}

TEST_CASE("an unreadable task fails its shard, and an unreadable message gives a warning") {
  driven_worker worker;
  worker.connect();
  auto unreadable = assignment(0);
  unreadable.task = "{";
  worker.receive({.assignments = {unreadable, unreadable}});
  const auto results = sent<messages::shard_results>(worker.wait(0s)).at(0).results;
  REQUIRE(results.size() == 1);
  CHECK(parse_object(results[0].statement).value("status", "") == "invalid");
  const auto effects = worker.step(message_received{worker.session, {}, {std::byte{0xc1}}});
  CHECK(effects.size() == 1);
  CHECK(all<worker_warning>(effects).size() == 1);
}

TEST_CASE("a worker holds no more shards than its status can list") {
  driven_worker worker;
  worker.connect();
  for (std::uint32_t i = 0; i <= messages::job_list_max; ++i)
    worker.receive({.assignments = {assignment(i)}});
  CHECK(status_in(worker.receive({.status_wanted = true})).held.size() == messages::job_list_max);
}

TEST_CASE("a stopping worker hands back its shards at once, and waits for its results' release") {
  driven_worker worker;
  worker.connect();
  worker.step(run_finished{worker.assign(0), {}});
  worker.assign(1);
  auto effects = worker.step(stop_worker{});
  CHECK(all<cancel_run>(effects).size() == 1);
  CHECK(sent<messages::shard_results>(effects).size() == 1);
  CHECK(status_in(effects).credit == 0);
  CHECK(status_in(effects).held.size() == 1);
  CHECK(worker.receive({.assignments = {assignment(2)}}).empty());
  CHECK(worker.step(stop_worker{}).empty());
  SUBCASE("released") {
    effects = worker.receive({.released = {shard(0)}});
  }
  SUBCASE("never released") {
    for (auto left = worker_stop_grace; left > 0s; --left) effects = worker.wait(1s);
  }
  CHECK(status_in(effects).seen == worker.sequence);
  CHECK(all<disconnect_session>(effects).size() == 1);
  CHECK(all<worker_ended>(effects).at(0).error.empty());
  CHECK_FALSE(worker.core.next_deadline());
}

TEST_CASE("a worker without a connection stops at once") {
  CHECK(all<worker_ended>(driven_worker().step(stop_worker{})).size() == 1);
}

TEST_CASE("idle time counts from the end of the last shard, and only a connected worker exits") {
  driven_worker worker({.idle_max = 3s});
  worker.now += 1min;
  CHECK_FALSE(worker.core.next_deadline());
  worker.connect();
  worker_effects effects;
  SUBCASE("no work comes") {
    effects = worker.wait(worker_connect_grace);
  }
  SUBCASE("work comes") {
    const auto run = worker.assign(0);
    worker.wait(100ms);
    for (int i = 0; i < 5; ++i) CHECK(all<worker_ended>(worker.wait(1s)).empty());
    worker.step(run_finished{run, {}});
    worker.wait(0s);
    worker.receive({.released = {shard(0)}});
    effects = worker.wait(3s);
  }
  CHECK(status_in(effects).credit == 0);
  CHECK(all<worker_ended>(effects).at(0).why == worker_ended::cause::idle);
}

TEST_CASE("a worker works only for the server that it was given, or else for the first") {
  driven_worker given({.server = server_id(2)});
  driven_worker first;
  first.connect();
  first.leave();
  for (auto* worker : {&given, &first}) {
    const auto effects = worker->join(3);
    CHECK(all<send_message>(effects).empty());
    const auto ended = all<worker_ended>(effects).at(0);
    CHECK(ended.why == worker_ended::cause::other_server);
    CHECK(ended.error.ends_with(messages::to_hex(server_id(3).bytes())));
  }
}

TEST_CASE("a ban ends a worker with the server's reason") {
  driven_worker worker;
  worker.connect();
  worker.assign(0);
  const auto effects = worker.leave({close_reason::banned, "it lied", true});
  CHECK(all<cancel_run>(effects).size() == 1);
  CHECK(all<worker_ended>(effects).at(0).error ==
        "the server rejects this worker (banned): it lied");
}

TEST_CASE("a worker that does not admit the server says that its ticket is for another") {
  driven_worker worker;
  worker.connect();
  const auto effects = worker.leave({close_reason::not_admitted, "who is who"});
  const auto error = all<worker_ended>(effects).at(0).error;
  CHECK(error.starts_with("this worker's ticket is for another server: who is who\n"));
  CHECK(error.ends_with("`starling job invite`."));
}

TEST_CASE("a worker's options are checked against what a status can hold") {
  CHECK(check_options(driven_worker::completed({})).empty());
  CHECK_FALSE(check_options(worker_options{}).empty());
  CHECK_FALSE(check_options(driven_worker::completed({.credit = 0})).empty());
  CHECK_FALSE(check_options(driven_worker::completed({.name = std::string(5000, 'x')})).empty());
}
