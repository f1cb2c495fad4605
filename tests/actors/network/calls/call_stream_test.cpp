#include "actors/network/calls/call_stream.hpp"

#include <doctest/doctest.h>

#include "messages/types/random.hpp"
#include "tests/actors/network/calls/simulated_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

struct stream_pair {
  explicit stream_pair(const stream_limits& limits = {}) : a(10, limits), b(20, limits) {
    a.connect();
    b.connect();
    for (int turn = 0; turn < 3; ++turn) {
      carry(a, b);
      carry(b, a);
    }
  }
  static call_stream::outcome feed(call_stream& to, const messages::call_frame& frame) {
    return to.receive(frame, [](const auto&) { return true; }, {});
  }
  static std::size_t carry(call_stream& from, call_stream& to) {
    const auto frames = from.poll({});
    for (const auto& frame : frames) feed(to, frame);
    return frames.size();
  }

  call_stream a, b;
};

TEST_CASE("a call stream delivers in order and once, despite loss, duplicates and reconnects") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    CAPTURE(seed);
    messages::random_source random(seed);
    simulated_hosts hosts(2);
    hosts.start<scripted_endpoint>(hosts_with({1, 1}, 0), 1U);
    hosts.start<scripted_endpoint>(hosts_with({1, 1}, 1), 0U);
    hosts.copies = [&] { return random.below(3); };
    hosts.connect(0, 1);
    for (std::uint64_t id = 0; id < 20; ++id) {
      hosts.step(id % 2, local_message(messages::call_kind::request, id, 0, std::string(id, 'x')));
      hosts.deliver(random.below(12));
      if (random.below(4) > 0) continue;
      hosts.cut(0, 1);
      hosts.connect(0, 1);
    }
    hosts.pass(std::chrono::minutes(10));
    for (const std::size_t at : {0U, 1U}) {
      const auto& got = hosts.seen(at).replies;
      REQUIRE(got.size() == 10);
      for (std::size_t i = 0; i < got.size(); ++i) {
        CHECK(got[i].id == 2 * i + 1 - at);
        CHECK(got[i].content.text() == std::string(got[i].id, 'x'));
      }
      CHECK(hosts.seen(at).rejected == 0);
    }
  }
}

TEST_CASE("a call stream has no more than its window under way, and no timer when idle") {
  stream_pair pair({.segment_max = 1000, .window = 4000});
  REQUIRE(pair.a.established());
  pair.a.send({messages::call_kind::request, 1, 0, text_payload(std::string(5000, 'x'))});
  CHECK(pair.carry(pair.a, pair.b) == 3);
  CHECK(pair.carry(pair.a, pair.b) == 0);
  CHECK(pair.a.next_deadline());
  CHECK(pair.carry(pair.b, pair.a) == 1);
  CHECK(pair.carry(pair.a, pair.b) == 2);
  pair.carry(pair.b, pair.a);
  CHECK(pair.a.idle());
  CHECK_FALSE(pair.a.next_deadline());
}

TEST_CASE("a slow link causes probes, and no segment is sent twice") {
  stream_pair pair;
  pair.a.send({messages::call_kind::request, 1, 0, text_payload("slow")});
  const auto data = pair.a.poll({});
  const auto probes = pair.a.poll(*pair.a.next_deadline());
  REQUIRE(probes.size() == 1);
  CHECK(probes[0].signal == messages::call_signal::probe);
  CHECK(pair.feed(pair.b, data.at(0)).message);
  pair.feed(pair.b, probes[0]);
  pair.carry(pair.b, pair.a);
  CHECK(pair.a.idle());
}

TEST_CASE("a peer with a new session gets nothing that was meant for the one before") {
  stream_pair pair;
  pair.a.send({messages::call_kind::request, 1, 0, text_payload("once")});
  const auto sent = pair.a.poll({});
  call_stream restarted(30);
  restarted.connect();
  CHECK_FALSE(pair.feed(restarted, sent.at(0)).message);
  CHECK(pair.feed(pair.a, restarted.poll({}).at(0)).restarted);
  CHECK(pair.a.idle());
}

TEST_CASE("an acknowledgement of what was never sent resets the stream") {
  stream_pair pair;
  const auto outcome = pair.feed(pair.a, {.session = 20, .peer_session = 10, .received = 1});
  CHECK(outcome.rejected);
  CHECK(outcome.restarted);
  CHECK(pair.a.poll({}).at(0).session != 10);
}

}  // namespace
