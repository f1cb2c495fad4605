#include <atomic>
#include <string>

#include "messages/security/keys.hpp"
#include "tests/conformance/channels/probe.hpp"
#include "transports/nat/rendezvous_driver.hpp"

using namespace starling::conformance;
using namespace starling;
using transports::channel_options;

namespace {

channel_options options_of(unsigned number) {
  messages::signing_seed signing;
  messages::agreement_seed agreement;
  signing.mutate()[0] = agreement.mutate()[0] = std::byte(number);
  channel_options o;
  o.identity = std::make_shared<const messages::identity>(signing, agreement);
  return o;
}

std::string peer_of(const channel_options& o) {
  return messages::to_hex(o.identity->id().value);
}

/// A rendezvous on this machine, and where it is.
struct place {
  place() {
    auto opened =
        transports::rendezvous_server::open(*transports::parse_endpoint("udp://127.0.0.1:0"), {});
    REQUIRE(opened);
    server = *std::move(opened);
    at = *transports::parse_endpoint("nat://127.0.0.1:" + std::to_string(server->port()));
  }
  [[nodiscard]] transports::endpoint to(const channel_options& o) const {
    auto e = at;
    e.path = "/" + peer_of(o);
    return e;
  }
  std::unique_ptr<transports::rendezvous_server> server;
  transports::endpoint at;
};

}  // namespace

TEST_CASE("two hosts that know nothing but a rendezvous exchange frames, and know which way") {
  const place p;
  const auto first = options_of(1);
  auto second = options_of(2);
  host there(to_string(p.at), first);
  std::atomic<int> told{0};
  second.on_path = [&](const transports::endpoint& to, transports::nat_path path) {
    told += to == p.to(first) && path == transports::nat_path::direct ? 1 : 100;
  };
  const host here(to_string(p.at), second);
  const frame large(1'000'000, std::byte{7});
  for (std::size_t i = 0; i < 2; ++i) {  // a second time over the same sockets
    guest one(to_string(p.to(first)), second);
    CHECK(one.link->send(large) == transports::send_status::accepted);
    one.seen.wait_opened();
    CHECK(there.accepted(i).send(frame(3, std::byte{9})) == transports::send_status::accepted);
    one.seen.wait_frames(1);
    if (i == 0) there.seen.wait_frames(1);
    one.link->close();
    CHECK(one.seen.wait_closed().empty());
  }
  CHECK(there.seen.frames() == std::vector<frame>{large});
  CHECK(told == 2);
  CHECK(p.server->counts().at("introduced") >= 2);  // a request may be repeated
}

TEST_CASE("who has no keys, listens nowhere, or looks for nobody is told") {
  const place p;
  const auto mine = options_of(3);
  CHECK(transports::listen(p.at, {}, {}).error().find("needs its keys") != std::string::npos);
  CHECK(transports::open_channel(p.to(mine), {}, mine).error().find("has no listener") !=
        std::string::npos);
  const auto listening = transports::listen(p.at, {}, mine);
  REQUIRE(listening);
  CHECK(transports::open_channel(p.at, {}, mine).error().find("not a peer id") !=
        std::string::npos);
  probe seen;
  const auto opened = transports::open_channel(p.to(options_of(4)), seen.events(), mine);
  REQUIRE(opened);
  CHECK(seen.wait_closed().starts_with("no way to nat://127.0.0.1:"));
}
