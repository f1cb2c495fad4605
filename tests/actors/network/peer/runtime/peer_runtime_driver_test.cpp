#include "actors/network/peer/runtime/peer_runtime_driver.hpp"

#include <caf/send.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/network/peer/host/host_events_actor.hpp"
#include "tests/transports/http/channel/channel_site.hpp"

using namespace starling;
using namespace starling::actors;
using transports::testing::arrivals;
using transports::testing::channel_site;
using report_kind = connect_report::kind;

namespace {

struct running_peer {
  std::shared_ptr<const messages::identity> identity;
  arrivals<peer_event> events;
  arrivals<connect_report> reports;
  peer_runtime runtime;

  running_peer(actor_owner& owner, std::uint64_t seed)
      : identity(identity_from(entropy_from_seed(seed))), runtime(owner, {{identity}}) {
    const auto record = [this](peer_event event) { events.put(std::move(event)); };
    caf::anon_send(runtime.peer(), set_application{spawn_event_receiver(owner, record)});
  }
};

/// A server that admits holders of its tokens, and a client.
struct server_and_client {
  actor_runtime actors{{}, {}};
  running_peer server{actors.owner(), 1};
  running_peer client{actors.owner(), 2};
  channel_site site;

  server_and_client() {
    site.serve(transports::channel_routes([this](auto channel, const auto&) {
      return server.runtime.accept(std::move(channel), {.role = "worker"});
    }));
  }
  ~server_and_client() {
    client.runtime.stop();
    server.runtime.stop();
    actors.end_actors();  // they write to the members above
  }

  void connect(std::vector<std::string> urls, const char* token = "labour", bool websocket = true) {
    client.runtime.connect({.urls = std::move(urls),
                            .token = token,
                            .terms = {.role = "server"},
                            .websocket = websocket,
                            .on_report = [this](const auto& what) { client.reports.put(what); }});
  }
};

}  // namespace

TEST_CASE("a peer takes the next server at a 502, and dials again when its session ends") {
  for (const bool websocket : {true, false}) {
    channel_site gateway;
    auto routes = gateway.routes();
    for (auto& route : routes)
      route.handler = [](auto&&...) { return transports::http_response{502}; };
    gateway.serve(routes);
    server_and_client pair;
    pair.connect({gateway.url, pair.site.url}, "labour", websocket);
    const auto refused = pair.client.reports.take();
    CHECK(refused.what == report_kind::failed);
    CHECK(refused.status == 502);
    CHECK(refused.text ==
          "cannot connect to " + gateway.url + ": the server answers 502 Bad Gateway");
    const auto joined = pair.client.reports.take();
    CHECK(joined.what == report_kind::joined);
    CHECK(joined.url == pair.site.url);

    const auto worker = std::get<peer_joined>(pair.server.events.take());
    CHECK(worker.role == "worker");
    caf::anon_send(pair.server.runtime.peer(),
                   to_peer{disconnect_session{worker.session, "pause"}});
    CHECK(pair.client.reports.take().text == "lost the connection to " + pair.site.url + ": pause");
    CHECK(pair.client.reports.take().status == 502);
    CHECK(pair.client.reports.take().what == report_kind::joined);
  }
}

TEST_CASE("a wrong token ends the dialing with the server's reason") {
  server_and_client pair;
  pair.connect({pair.site.url}, "wrong");
  const auto report = pair.client.reports.take();
  CHECK(report.what == report_kind::gave_up);
  CHECK(report.status == 401);
  CHECK(report.text.find("the token is missing or wrong") != std::string::npos);
}

TEST_CASE("a ban ends the session and the dialing, until it is lifted") {
  for (const bool websocket : {true, false}) {
    server_and_client pair;
    pair.connect({pair.site.url}, "labour", websocket);
    CHECK(pair.client.reports.take().what == report_kind::joined);
    pair.server.runtime.ban(pair.client.identity->id(), "it lies");
    const auto report = pair.client.reports.take();
    CHECK(report.what == report_kind::gave_up);
    CHECK(report.cause.value().reason == close_reason::banned);
    CHECK(pair.server.runtime.lift_ban(pair.client.identity->id()));
    pair.connect({pair.site.url}, "labour", websocket);
    CHECK(pair.client.reports.take().what == report_kind::joined);
  }
}
