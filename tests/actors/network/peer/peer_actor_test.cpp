#include "actors/network/peer/peer_handles_actor.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <future>
#include <stdexcept>

#include <doctest/doctest.h>

#include "actors/core/spawn/owner_driver.hpp"
#include "actors/network/peer/host/host_events_actor.hpp"
#include "actors/network/peer/memory_link_actor.hpp"
#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

using event_callback = std::function<void(const peer_event&)>;

peer_handle spawn_observed_peer(actor_owner& owner, peer_options options,
                                peer_environment environment, const event_callback& on_event) {
  auto peer = spawn_peer(owner, std::move(options), std::move(environment));
  caf::anon_send(peer, set_application{spawn_event_receiver(owner, on_event)});
  return peer;
}

std::string describe(const peer_event& event) {
  if (const auto* joined = std::get_if<peer_joined>(&event)) {
    return "session " + std::to_string(joined->session.value) + " joined as " + joined->role;
  }
  if (const auto* left = std::get_if<peer_left>(&event)) {
    return "session " + std::to_string(left->session.value) + " left: " + left->cause.detail;
  }
  if (const auto* rejected = std::get_if<peer_rejected>(&event)) {
    return "rejected: " + std::string(to_string(rejected->cause.reason));
  }
  if (const auto* arrived = std::get_if<content_arrived>(&event)) {
    return "content of " + std::to_string(arrived->bytes.size()) + " bytes";
  }
  if (const auto* news = std::get_if<publication_received>(&event)) return "topic " + news->topic;
  if (std::holds_alternative<peer_banned>(event)) return "banned a peer";
  return "event " + std::to_string(event.index());
}

/// Peer actors on CAF's virtual clock, and a line of trace for each event.
class peer_scenario {
 public:
  ~peer_scenario() {
    for (const auto& peer : peers_) stop(peer);
    run(1min);
  }

  peer_handle add(const std::string& name, peer_options options) {
    auto environment = simulated_environment();
    environment.on_ban = [this, name](const peer_banned&) { note(name + " stores a ban"); };
    peers_.push_back(spawn_observed_peer(
        *owner, std::move(options), environment,
        [this, name](const peer_event& event) { note(name + ": " + describe(event)); }));
    return peers_.back();
  }
  static void stop(const peer_handle& peer) {
    caf::anon_send_exit(peer, caf::exit_reason::user_shutdown);
  }
  void note(const std::string& line) {
    const auto now = system.clock().now().time_since_epoch();
    trace += std::to_string(std::chrono::floor<std::chrono::milliseconds>(now).count()) + " ms " +
             line + '\n';
  }
  void run(messages::duration time) {
    auto& scheduler = dynamic_cast<caf::scheduler::test_coordinator&>(system.scheduler());
    auto& clock = scheduler.clock();
    const auto end = clock.now() + time;
    scheduler.run();
    while (!clock.schedule().empty() && clock.schedule().begin()->first <= end) {
      clock.trigger_timeout();
      scheduler.run();
    }
    clock.current_time = end;
  }

  std::string trace = "\n";
  struct virtual_config : caf::actor_system_config {
    virtual_config() { set("scheduler.policy", caf::atom("testing")); }
  } config;
  caf::actor_system system{config};
  scoped_owner owner{system, {}};

 private:
  std::vector<peer_handle> peers_;
};

}  // namespace

TEST_CASE("scenario: a guest joins, fetches across a cut, hears a topic, and is banned") {
  peer_scenario scenario;
  auto guest_options = options_of(2);
  use_ticket(guest_options,
             issue_ticket(*options_of(1).identity, {.role = "scout", .expires = start_time + 1h},
                          entropy_from_seed(9))
                 .value());
  const auto host = scenario.add("host", options_of(1));
  const auto guest = scenario.add("guest", guest_options);
  const auto dial = [&](std::uint64_t number) {
    return spawn_memory_link(
        *scenario.owner, {host, {number}}, {guest, {number}},
        {.emulate = {.latency = 50ms, .bandwidth_bits_per_second = 1'000'000}});
  };
  const auto item = random_item(1'000'000);

  const auto link = dial(1);
  caf::anon_send(host, to_peer{item});
  caf::anon_send(guest, to_peer{fetch_content{item.id}});
  caf::anon_send(guest, to_peer{subscribe_topic{"news"}});
  scenario.run(5s);
  caf::anon_send(link, cut_link{});
  scenario.run(5s);
  dial(2);
  scenario.run(10s);
  caf::anon_send(host, to_peer{publish_message{"news", text_payload("rain")}});
  scenario.run(1s);
  caf::anon_send(host, to_peer{disconnect_session{{2}, "closing time"}});
  caf::anon_send(host, to_peer{ban_peer{guest_options.identity->id(), "lied"}});
  scenario.run(1s);
  dial(3);
  scenario.run(1s);
  CHECK(scenario.trace == R"(
153 ms host: session 1 joined as scout
155 ms guest: session 1 joined as inviter
5000 ms host: session 1 left: the link was cut
5000 ms guest: session 1 left: the link was cut
10153 ms host: session 2 joined as scout
10155 ms guest: session 2 joined as inviter
13925 ms guest: content of 1000000 bytes
20052 ms guest: topic news
21000 ms host stores a ban
21000 ms host: session 2 left: closing time
21000 ms host: banned a peer
21051 ms guest: session 2 left: closing time
22104 ms host: rejected: banned
22155 ms guest: rejected: banned
)");
}

TEST_CASE("scenario: a partition ends a session by silence, and a peer that stops says goodbye") {
  peer_scenario scenario;
  const auto a = scenario.add("a", options_of(1));
  const auto b = scenario.add("b", options_of(2));
  const link_terms member{.role = "member"};
  const auto on_closed = [&](const close_cause& cause) {
    scenario.note("link closed: " + std::string(to_string(cause.reason)));
  };
  spawn_memory_link(
      *scenario.owner, {a, {1}, member}, {b, {1}, member},
      {.emulate = {.partitions = {{12s, 1h, {{{0}}, {{1}}}}}}, .on_closed = on_closed});
  scenario.run(1min);
  spawn_memory_link(*scenario.owner, {a, {2}, member}, {b, {2}, member}, {.on_closed = on_closed});
  scenario.run(1min);
  spawn_memory_link(*scenario.owner, {a, {2}, member}, {b, {3}, member}, {.on_closed = on_closed});
  scenario.run(1s);
  peer_scenario::stop(a);
  scenario.run(1s);
  CHECK(scenario.trace == R"(
0 ms b: session 1 joined as member
0 ms a: session 1 joined as member
40020 ms link closed: silent
40020 ms a: session 1 left: nothing arrived for 30000 ms
40020 ms b: session 1 left: nothing arrived for 30000 ms
60000 ms b: session 2 joined as member
60000 ms a: session 2 joined as member
120000 ms link closed: protocol_error
120000 ms b: rejected: link_closed
121000 ms link closed: disconnected
121000 ms b: session 2 left: the peer has stopped
)");
}

TEST_CASE("peer actors on threads move content over a lossy link, and report their totals") {
  std::promise<messages::shared_bytes> arrived;
  caf::actor_system_config config;
  config.set("scheduler.policy", caf::atom("sharing"));
  config.set("scheduler.max-threads", 2);
  caf::actor_system system(config);
  const scoped_owner owner(system, {});
  CHECK_THROWS_AS(spawn_peer(*owner, {}), std::invalid_argument);
  const auto source = spawn_peer(*owner, options_of(1));
  const auto sink = spawn_observed_peer(*owner, options_of(2), {}, [&](const peer_event& event) {
    if (const auto* one = std::get_if<content_arrived>(&event)) arrived.set_value(one->bytes);
  });
  const auto item = random_item(2'000'000);
  caf::anon_send(source, to_peer{item});
  caf::anon_send(sink, to_peer{fetch_content{item.id}});
  spawn_memory_link(*owner, {source, {1}, {.role = "member"}}, {sink, {1}, {.role = "member"}},
                    {.emulate = {.loss = 0.05}});
  auto bytes = arrived.get_future();
  CHECK((bytes.wait_for(2min) == std::future_status::ready && bytes.get() == item.bytes));
  peer_statistics statistics;
  const caf::scoped_actor self(system);
  self->request(sink, caf::infinite, read_peer_statistics{})
      .receive([&](const peer_statistics& totals) { statistics = totals; },
               [](const caf::error&) {});
  CHECK(statistics.cached_bytes == 2'000'000);
  peer_scenario::stop(source);
  peer_scenario::stop(sink);
}
