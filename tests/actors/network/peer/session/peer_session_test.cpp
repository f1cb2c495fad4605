#include "actors/network/peer/session/peer_session.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/scripted_peer.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

peer_options guest_of_first(std::chrono::seconds valid_for) {
  auto guest = options_of(2);
  use_ticket(guest, issue_ticket(*options_of(1).identity,
                                 {.role = "scout", .expires = start_time + valid_for},
                                 entropy_from_seed(9))
                        .value());
  return guest;
}

}  // namespace

TEST_CASE("two peers join in three one-way trips and exchange messages, whatever their clocks") {
  peer_network network;
  add_peers(network, 2);
  network.peers[1].clock_offset = -24h * 365 * 50;
  const auto session = network.connect(
      0, 1,
      {.first = {.role = "worker"}, .second = {.role = "server"}, .emulate = {.latency = 10ms}});
  network.run(30ms);
  const auto joined = network.events<peer_joined>(0).at(0);
  CHECK(joined.peer == id_of(2));
  CHECK(joined.role == "worker");
  CHECK(joined.clock_offset == network.peers[1].clock_offset);
  CHECK(network.events<peer_joined>(1).at(0).role == "server");
  for (const auto& payload : {text_frame("hello"), raw_frame(), raw_frame(peer_message_max)}) {
    network.command(1, send_message{session, payload});
    network.run(1s);
    CHECK((network.events<message_received>(0).back().payload == payload));
  }
}

TEST_CASE("the handshake survives loss, duplicates and reordering; no message comes twice") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    CAPTURE(seed);
    peer_network network;
    add_peers(network, 2);
    const auto session = network.connect(
        0, 1,
        {.emulate = {.loss = 0.3, .duplicate = 0.3, .reorder = 0.3, .latency = 20ms},
         .seed = seed});
    REQUIRE(network.await<peer_joined>(0, 20s));
    for (int n = 0; n < 50; ++n) {
      network.command(0, send_message{session, text_frame(std::to_string(n))});
    }
    network.run(5s);
    std::set<raw_frame> distinct;
    const auto received = network.events<message_received>(1);
    for (const auto& message : received) distinct.insert(message.payload);
    CHECK(network.events<peer_joined>(1).size() == 1);
    CHECK(received.size() == distinct.size());
    CHECK(received.size() > 20);  // 35 are expected, with a deviation of 3.2
  }
}

TEST_CASE("heartbeats follow the other side's silence limit, and silence ends a session") {
  peer_network network;
  auto impatient = options_of(1);
  impatient.silence_max = 600ms;
  network.add(impatient);
  network.add(options_of(2));
  network.connect(0, 1);
  network.run(2min);
  CHECK(network.statistics(0).sessions == 1);
  network.tap = [](std::size_t from, const raw_frame&) { return from == 0; };
  const auto cut_at = network.now;
  REQUIRE(network.await<peer_left>(0, 1s));
  CHECK(network.now - cut_at <= 600ms);
  CHECK(network.events<peer_left>(0).at(0).cause.detail == "nothing arrived for 600 ms");
  network.run(1s);
  CHECK(network.events<peer_left>(1).at(0).cause.by_remote);
  CHECK_FALSE(network.peers[0].core.next_deadline());
}

TEST_CASE("forged frames are no sign of life") {
  peer_network network;
  add_peers(network, 2);
  const auto session = network.connect(0, 1);
  network.run(1s);
  network.tap = [](std::size_t, const raw_frame&) { return false; };
  for (int second = 0; second < 30; ++second) {
    network.inject(0, session, text_frame("noise"));
    network.run(1s);
  }
  CHECK(network.events<peer_left>(0).at(0).cause.reason == close_reason::silent);
}

TEST_CASE("a guest joins with its ticket's role, and leaves when the ticket expires") {
  peer_network network;
  network.add(options_of(1));
  network.add(guest_of_first(60s));
  network.connect(0, 1, {.first = {}, .second = {}});
  network.run(59s);
  CHECK(network.events<peer_joined>(0).at(0).role == "scout");
  CHECK(network.events<peer_joined>(1).at(0).role == "inviter");
  CHECK(network.statistics(0).sessions == 1);
  network.run(6s);
  CHECK(network.events<peer_left>(1).at(0).cause.detail ==
        "the ticket expired at 2030-01-01 00:01:00 UTC");
}

TEST_CASE("a rejected guest is told the reason, and neither side sees it join") {
  auto host = options_of(1);
  auto guest = guest_of_first(60s);
  std::chrono::seconds host_clock{};
  auto expected = close_reason::not_admitted;
  SUBCASE("no ticket") {
    guest.invitation.reset();
  }
  SUBCASE("expired") {
    host_clock = 1h;
    expected = close_reason::ticket_expired;
  }
  SUBCASE("foreign") {
    host = options_of(3);
    expected = close_reason::ticket_foreign;
  }
  SUBCASE("altered") {
    guest.invitation->role = "admin";
    expected = close_reason::ticket_altered;
  }
  peer_network network;
  network.add(host);
  network.add(guest);
  network.peers[0].clock_offset = host_clock;
  network.connect(0, 1, {.first = {}, .second = {.role = "server"}});
  network.run(1s);
  const auto decided = network.events<peer_rejected>(0).at(0);
  const auto told = network.events<peer_rejected>(1).at(0);
  CHECK(decided.peer == guest.identity->id());
  CHECK(decided.cause.reason == expected);
  CHECK(told.cause.reason == expected);
  CHECK(told.cause.by_remote);
  CHECK(told.cause.detail == decided.cause.detail);
  CHECK(network.peers[0].events.size() == 1);
  CHECK(network.peers[1].events.size() == 1);
}

TEST_CASE("before admission a link has a deadline, a small frame limit, and delivers nothing") {
  peer_core core(options_of(1));
  scripted_peer stranger(core, {1}, 2, {});
  stranger.inject(stranger.seal(link_payload::application, text_frame("early")));
  stranger.send(messages::content_probe{1});
  CHECK(stranger.events.empty());
  CHECK(stranger.received.size() == 1);  // the credentials
  auto expected = close_reason::handshake_timeout;
  SUBCASE("deadline") {
    stranger.take(core.advance(time_at(20s)));
  }
  SUBCASE("frame limit") {
    stranger.inject(raw_frame(handshake_frame_max + 1));
    expected = close_reason::protocol_error;
  }
  CHECK(events_in<peer_rejected>(stranger.events).at(0).cause.reason == expected);
  CHECK(core.statistics().handshakes == 0);
}

TEST_CASE("a goodbye's text cannot steer a terminal, and an unknown reason is a disconnect") {
  peer_core core(options_of(1));
  scripted_peer remote(core, {1}, 2);
  remote.join();
  remote.send(messages::peer_goodbye{200, "bye\x1b[2J"});
  const auto cause = events_in<peer_left>(remote.events).at(0).cause;
  CHECK(cause.reason == close_reason::disconnected);
  CHECK(cause.detail == "bye?[2J");
}
