#include "deploy/library/peers/peer.hpp"

#include <doctest/doctest.h>

#include <future>

#include "actors/core/spawn/owned_actor.hpp"
#include "tests/conformance/channels/certificates.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;
using namespace std::chrono_literals;
using doctest::Contains;
using messages::bytes_of;

namespace {

/// Skips events of other kinds.
template <class Event>
Event next_of(peer_host& host) {
  while (true) {
    auto event = host.next_event(1min);
    REQUIRE(event);
    if (auto* wanted = std::get_if<Event>(&*event)) return std::move(*wanted);
  }
}

std::string as_string(std::span<const std::byte> bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

struct hub_and_guest {
  peer_host hub;
  std::string url = hub.listen("127.0.0.1:0");
  peer_host guest{{.ticket = hub.invite("scout")}};
  peer_joined at_guest = guest.connect(url);
  peer_joined at_hub = next_of<peer_joined>(hub);
};

}  // namespace

TEST_CASE_FIXTURE(hub_and_guest,
                  "a guest joins with its ticket's role, and messages go both ways") {
  CHECK(at_guest.peer == hub.id());
  CHECK(at_hub.peer == guest.id());
  CHECK(at_hub.role == "scout");
  guest.send(at_guest.session, bytes_of("question"));
  CHECK(as_string(next_of<message_received>(hub).payload) == "question");
  hub.send(guest.id(), bytes_of("answer"));
  CHECK(as_string(next_of<message_received>(guest).payload) == "answer");
  CHECK_THROWS_AS(guest.send(hub.id(), std::vector<std::byte>((1 << 20) + 1)),
                  std::invalid_argument);
  CHECK_THROWS_WITH(guest.send(guest.id(), {}), Contains("is not connected"));
}

TEST_CASE_FIXTURE(hub_and_guest, "a burst beyond all queues arrives whole, also if close follows") {
  constexpr int count = 60;
  for (int i = 0; i < count; ++i)
    guest.send(hub.id(), std::vector(std::size_t{1} << 20U, static_cast<std::byte>(i)));
  guest.close();
  for (int i = 0; i < count; ++i)
    CHECK(next_of<message_received>(hub).payload.back() == static_cast<std::byte>(i));
  CHECK(next_of<peer_left>(hub).cause.reason == actors::close_reason::disconnected);
  CHECK(hub.peers().empty());
  CHECK_THROWS_WITH(guest.subscribe("news"), "the host is closed");
}

TEST_CASE_FIXTURE(hub_and_guest, "a publication reaches a host that its author does not know") {
  peer_host other({.ticket = hub.invite()});
  other.subscribe("news");
  other.connect(url);
  next_of<peer_joined>(hub);
  guest.publish("gossip", bytes_of("not subscribed"));
  guest.publish("news", bytes_of("extra"));
  const auto publication = next_of<publication_received>(other);
  CHECK(publication.author == guest.id());
  CHECK(as_string(publication.payload.bytes()) == "extra");
}

TEST_CASE_FIXTURE(hub_and_guest, "content is fetched by its hash, also by two threads at once") {
  std::string content(3 << 20, 'a');
  for (std::size_t i = 0; i < content.size(); i += 997) content[i] = static_cast<char>(i);
  const auto id = hub.put(bytes_of(content));
  auto second = std::async(std::launch::async, [&] { return guest.get(id); });
  CHECK((as_string(guest.get(id).bytes()) == content));
  CHECK((as_string(second.get().bytes()) == content));
  CHECK_THROWS_WITH(guest.get(content_id{}), Contains("content 0000"));
}

TEST_CASE("a host without a ticket, or with another's, is rejected with the reason") {
  peer_host hub, other_hub, stranger;
  const auto url = hub.listen("127.0.0.1:0");
  CHECK_THROWS_WITH(stranger.connect(url, {.expected = hub.id()}), Contains("rejects this peer"));
  CHECK(next_of<peer_rejected>(hub).cause.reason == actors::close_reason::not_admitted);
  peer_host foreign({.ticket = other_hub.invite()});
  CHECK_THROWS_WITH(foreign.connect(url, {.expected = hub.id()}), Contains("rejects this peer"));
  CHECK(next_of<peer_rejected>(hub).cause.reason == actors::close_reason::ticket_foreign);
  CHECK(hub.peers().empty());
}

TEST_CASE("a host that dials a stranger says whether its ticket is another's or missing") {
  peer_host hub, other_hub, stranger;
  const auto url = hub.listen("127.0.0.1:0");
  CHECK_THROWS_WITH(stranger.connect(url), Contains("this host has no ticket and does not know"));
  peer_host foreign({.ticket = other_hub.invite()});
  const auto ids = "was issued by " + messages::to_hex(other_hub.id().bytes()) +
                   ", but the other side is " + messages::to_hex(hub.id().bytes());
  CHECK_THROWS_WITH(foreign.connect(url), Contains(ids.c_str()));
}

TEST_CASE("a key file and a ban file outlast the host, and a guest reconnects by itself") {
  const support::scratch_folder folder;
  const peer_host_options options{.key_file = folder.path() / "key",
                                  .ban_file = folder.path() / "bans"};
  CHECK_THROWS_WITH(peer_host{options}, Contains("cannot be read"));
  REQUIRE(deploy::write_key_files(options.key_file, deploy::fresh_seeds(), false).empty());
  std::optional<peer_host> hub(options);
  const auto url = hub->listen("127.0.0.1:0");
  peer_host good({.ticket = hub->invite()}), bad({.ticket = hub->invite()});
  good.connect(url);
  bad.connect(url);
  hub->ban(bad.id(), "it lies");
  CHECK(folder.text("bans") == messages::to_hex(bad.id().bytes()) + " it lies\n");
  CHECK(next_of<peer_left>(bad).cause.reason == actors::close_reason::banned);

  hub.emplace(options);
  hub->listen(url.substr(std::string_view("http://").size()));
  CHECK(next_of<peer_joined>(*hub).peer == good.id());
  CHECK_THROWS_WITH(bad.connect(url), Contains("banned"));
}

TEST_CASE("hosts that list each other connect through TLS") {
  const auto files = conformance::make_certificates("peer_host");
  peer_host client;
  peer_host server({.allowed = {{client.id(), "friend"}}});
  const auto url = server.listen("127.0.0.1:0", {files.certificate, files.key});
  CHECK(url.starts_with("https://"));
  CHECK(client.connect(url, {server.id(), files.authority}).peer == server.id());
  CHECK(next_of<peer_joined>(server).role == "friend");
}

TEST_CASE("waiting ends at its timeout, and when the host closes") {
  peer_host host;
  CHECK_FALSE(host.next_event(0s));
  const auto closed_url = peer_host().listen("127.0.0.1:0");
  CHECK_THROWS_AS(host.connect(closed_url, {.timeout = 1ms}), peer_timeout);
  auto waiting = std::async(std::launch::async, [&] { return host.next_event(); });
  host.close();
  CHECK_FALSE(waiting.get());
}

TEST_CASE("a peer that fails ends no application, and its calls throw the cause") {
  peer_host host;
  actors::plant_actor_fault(actors::actor_kind::peer, 2);
  const auto use = [&host] {
    host.subscribe("news");
    host.subscribe("weather");
    static_cast<void>(host.next_event());
  };
  const doctest::Contains cause("the peer host has failed: a planted fault");
  CHECK_THROWS_WITH(use(), cause);
  CHECK_THROWS_WITH(host.subscribe("sport"), cause);
}
