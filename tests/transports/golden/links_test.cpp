#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <fstream>
#include <map>
#include <numeric>
#include <string>

#include "tests/support/places.hpp"
#include "tests/transports/nat/identities.hpp"
#include "transports/channel/frame_reader.hpp"
#include "transports/datagram/datagram_gate.hpp"
#include "transports/datagram/datagram_session.hpp"
#include "transports/discovery/announcement.hpp"
#include "transports/fallback/fallback_session.hpp"
#include "transports/fallback/route_hello.hpp"

// What channels say against bytes that other code made from docs/protocols/links.md and nat.md:
// make_links.py.

using namespace starling::transports;
using namespace std::chrono_literals;
using starling::messages::time_point;

namespace {

using bytes = std::vector<std::byte>;

constexpr time_point start = time_point{} + 1h;
constexpr time_point later = start + std::chrono::microseconds(0x010203);
constexpr std::uint64_t nonce = 0x0807060504030201;

std::map<std::string, bytes> golden() {
  std::ifstream in(support::source_folder() / "tests/transports/golden/links.hex");
  std::map<std::string, bytes> all;
  for (std::string name, digits; in >> name >> digits;) {
    all[name].resize(digits.size() / 2);
    REQUIRE(starling::messages::from_hex(digits, all[name]));
  }
  REQUIRE(all.size() == 28);
  return all;
}

template <class Octets>
Octets counting(std::uint8_t first) {
  Octets out;
  for (auto& b : out) b = static_cast<typename Octets::value_type>(first++);
  return out;
}

/// What a session says to an event.
template <class Session, class Event>
bytes said(Session& session, Event event, time_point now) {
  datagram_effects out;
  session.step(std::move(event), now, out);
  return out.bytes;
}

}  // namespace

TEST_CASE("a stream of frames has the bytes of its page") {
  const auto expected = golden().at("stream");
  const auto length = encode_frame_header(5);
  const auto goodbye = encode_frame_header(frame_goodbye);
  CHECK(std::equal(length.begin(), length.end(), expected.begin()));
  CHECK(std::equal(goodbye.begin(), goodbye.end(), expected.end() - 4));
}

TEST_CASE("a session of datagrams says the bytes of its page, from its opening to its end") {
  auto expected = golden();
  const datagram_gate gate(counting<datagram_gate::secret>(0x30));
  const auto address = counting<std::array<std::byte, 3>>(1);
  auto client = datagram_session::client({}, nonce, start);
  CHECK(said(client, deadline_passed{}, start) == expected["hello"]);
  CHECK(gate.hear(expected["hello"], address, start).reply == expected["challenge"]);
  CHECK(said(client, datagram_heard{expected["challenge"]}, start) == expected["open"]);
  const auto token = gate.hear(expected["open"], address, start).granted;
  REQUIRE(token);
  auto server = datagram_session::server({}, *token, start);
  CHECK(said(server, datagram_heard{expected["open"]}, start) == expected["welcome"]);
  CHECK(said(client, datagram_heard{expected["welcome"]}, start).empty());
  const auto two = said(client, frame_offered{bytes(1170, std::byte{7})}, later);
  REQUIRE(two.size() == datagram_max + fragment_head_size + 6);
  CHECK(bytes(two.begin() + datagram_max, two.end()) == expected["data"]);
  CHECK(said(server, datagram_heard{expected["data"]}, later) == expected["ack"]);
  CHECK(said(server, close_wanted{}, later) == expected["goodbye"]);
  CHECK(gate.hear(expected["data"], address, start).reply == expected["unknown"]);
}

TEST_CASE("several channels as one say the bytes of their page") {
  auto expected = golden();
  CHECK(encode(route_hello{counting<peer_token>(0x20), 2}) == expected["route_hello"]);
  fallback_session session({}, start);
  const auto says = [&](fallback_event event, time_point now) {
    fallback_effects out;
    session.step(std::move(event), now, out);
    std::vector<bytes> all;
    for (auto& one : out.sent) all.push_back(std::move(one.bytes));
    return all;
  };
  using list = std::vector<bytes>;
  const route_id route{0};
  const bytes piece(expected["stream"].begin() + 4, expected["stream"].begin() + 9);
  CHECK(says(route_opened{route, 0, {}}, start) == list{expected["route_ack"]});
  CHECK(says(send_wanted{piece}, start) == list{expected["route_data"]});
  CHECK(says(route_heard{route, expected["route_data"]}, start).empty());
  CHECK(says(time_passed{}, start + 10ms) == list{expected["route_data_acknowledged"]});
  CHECK(says(route_heard{route, expected["route_ping"]}, start) ==
        list{expected["route_pong"], expected["route_data_acknowledged"]});
  CHECK(says(route_heard{route, expected["route_data_acknowledged"]}, start).empty());
  CHECK(says(time_passed{}, start + 1s) == list{expected["route_ping"]});
  CHECK(says(ending_wanted{}, start + 1s) == list{expected["route_goodbye"]});
}

TEST_CASE("what is said about ways has the bytes of its page") {
  const auto expected = golden();
  using namespace nat_hosts;
  const auto numbered = [](std::uint8_t signing, std::uint8_t agreement) {
    messages::signing_seed first;
    messages::agreement_seed second;
    for (auto& b : first.mutate()) b = std::byte{signing++};
    for (auto& b : second.mutate()) b = std::byte{agreement++};
    return messages::identity(first, second);
  };
  const auto self = numbered(1, 2);
  const auto other = numbered(3, 4).id();
  const std::vector<nat_place> own = {{at(1)}, {at(2, 65535), nat_origin::upnp}};
  const auto said = enrolment(self, nonce, own);
  const nat_token t{counting<peer_token>(0x20)};
  const std::map<std::string, nat_message> all = {
      {"hello", nat_hello{self.signing().public_key()}},
      {"challenge", nat_challenge{nonce}},
      {"enrolment", said},
      {"enrolled", nat_enrolled{at(3, 7700), receipt_of(said)}},
      {"search", nat_search{other}},
      {"introduction", nat_introduction{other, t, 7701, at(4, 5000), own, receipt_of(said)}},
      {"absent", nat_absent{other}},
      {"probe", nat_probe{t, 3}},
      {"echo", nat_echo{t, 3}},
      {"relay_request", nat_relay_request{t, self.id()}},
      {"relay_answer", nat_relay_answer{t, true}}};
  for (const auto& message : all) {
    CAPTURE(message.first);
    CHECK(encode(message.second) == expected.at("nat_" + message.first));
  }
}

TEST_CASE("an announcement has the documented bytes") {
  const announcement message{"farm", parse_endpoint("udp://0.0.0.0:7600").value(), 10s};
  CHECK(encode_announcement(message) == golden().at("announcement"));
}
