#include "transports/http/channel/routes_driver.hpp"

#include "tests/conformance/channels/certificates.hpp"
#include "tests/transports/http/channel/channel_site.hpp"
#include "transports/http/async/forward_driver.hpp"
#include "transports/http/client_driver.hpp"
#include "transports/http/tls_driver.hpp"

using namespace starling::transports;
using namespace starling::transports::testing;
using namespace std::chrono_literals;

namespace {

/// Calls `check` for WebSocket and for polling.
template <class Check>
void in_both_ways(const Check& check) {
  for (const bool websocket : {true, false}) {
    CAPTURE(websocket);
    check(websocket);
  }
}

void check_exchange(channel_end& client, channel_end& server) {
  std::string large(2 << 20, 'a');
  for (std::size_t i = 0; i < large.size(); i += 997) large[i] = static_cast<char>(i);
  const std::vector<std::string> frames{"first", "", large, "last"};
  REQUIRE(client.open);
  for (const auto& frame : frames) {
    client.send(frame);
    server.send(frame);
  }
  for (const auto& frame : frames) {
    CHECK((client.frames.take() == frame));
    CHECK((server.frames.take() == frame));
  }
}

/// Speaks the polling protocol by hand.
struct raw_session {
  http_client client;
  std::string path = default_channel_path;

  explicit raw_session(const std::string& url) : client(url) { path += '/' + ask("POST", "").body; }
  http_response ask(const char* method, const char* query, std::string body = "") {
    return client.send(
        {method, path, {{"authorization", "Bearer labour"}}, std::move(body), query});
  }
};

const std::string frame_of_x("\1\0\0\0x", 5);

}  // namespace

TEST_CASE("frames travel both ways in order, plain and through TLS") {
  const auto files = starling::conformance::make_certificates("http_channel");
  for (const auto& tls : {https_server_context(files.certificate, files.key), {}}) {
    in_both_ways([&](bool websocket) {
      channel_site site({.address = "127.0.0.1:0", .connections_max = 10, .tls = tls});
      site.serve(site.routes());
      auto options = site.dialing(websocket);
      options.authority = files.authority;
      const auto client = dial_once(options);
      const auto server = site.accepted.take();
      CHECK(server->origin.polling == !websocket);
      CHECK(server->origin.credential == http_credential::worker_token);
      check_exchange(*client, *server);
      if (!tls) return;
      options.authority = starling::conformance::make_certificates("http_channel_other").authority;
      CHECK(dial_once(options)->failure.value().reason.find("certificate verify failed") !=
            std::string::npos);
    });
  }
}

TEST_CASE("closing either end delivers what was queued, and both end in good order") {
  in_both_ways([](bool websocket) {
    channel_site site;
    site.serve(site.routes());
    for (const bool by_client : {true, false}) {
      auto closer = dial_once(site.dialing(websocket));
      auto other = site.accepted.take();
      if (!by_client) std::swap(closer, other);
      closer->send("bye");
      closer->open->close();
      CHECK(other->frames.take() == "bye");
      CHECK(other->closed.take() == "");
      CHECK(closer->closed.take() == "");
    }
  });
}

TEST_CASE("a paused end loses nothing") {
  channel_site site;
  site.serve(site.routes());
  const auto client = dial_once(site.dialing(false));
  const auto server = site.accepted.take();
  for (const auto& [from, to] : {std::pair(client, server), std::pair(server, client)}) {
    to->open->pause();
    for (char c = 'a'; c < 'e'; ++c) from->send(std::string(300'000, c));
    to->send("meanwhile");
    CHECK(from->frames.take() == "meanwhile");
    CHECK(to->frames.empty());
    to->open->resume();
    for (char c = 'a'; c < 'e'; ++c) CHECK((to->frames.take() == std::string(300'000, c)));
  }
}

TEST_CASE("a frame above the receiver's limit closes the channel") {
  in_both_ways([](bool websocket) {
    channel_site site;
    channel_route_options options;
    options.channel.frame_max = {10};
    site.serve(site.routes(options));
    const auto client = dial_once(site.dialing(websocket));
    client->send("eleven byte");
    CHECK(site.accepted.take()->closed.take() == "the other side sent a frame that is too long");
  });
}

TEST_CASE("channels are closed with their server, and may outlive it") {
  in_both_ways([](bool websocket) {
    channel_site site;
    site.serve(site.routes());
    const auto client = dial_once(site.dialing(websocket));
    const auto server = site.accepted.take();
    site.server.reset();
    CHECK(server->closed.take() == "the server has stopped");
    CHECK(server->open->send(std::vector<std::byte>(1)) == send_status::closed);
    server->open->close();
    CHECK_FALSE(client->closed.take().empty());
  });
}

TEST_CASE("a refused attempt has the status, the body and the server's message") {
  in_both_ways([](bool websocket) {
    channel_site site;
    site.serve(site.routes());
    auto options = site.dialing(websocket);
    options.fields.clear();
    const auto failure = dial_once(options)->failure.value();
    CHECK(failure.status == 401);
    CHECK(failure.body.starts_with("{\"message\":\"the token is missing"));
    CHECK(failure.reason.starts_with("the server answers 401 Unauthorized: the token is missing"));
    options.fields["authorization"] = "Bearer a\r\nX: y";
    CHECK_THROWS_WITH(channel_dialer{options}, doctest::Contains("no control characters"));
  });
}

TEST_CASE("a URL's prefix goes before the path") {
  in_both_ways([](bool websocket) {
    channel_site site;
    site.serve(site.routes({.path = std::string("/below") + default_channel_path}));
    auto options = site.dialing(websocket);
    CHECK(dial_once(options)->failure.value().status == 404);
    options.url += "/below/";
    const auto client = dial_once(options);
    check_exchange(*client, *site.accepted.take());
  });
}

TEST_CASE("the dialer polls when the Upgrade field is removed on the way, and says so once") {
  channel_site site;
  auto routes = site.routes();
  routes[0].handler = [upgrade = routes[0].handler](http_request request, const auto& rest) {
    request.fields.erase("upgrade");
    return upgrade(request, rest);
  };
  site.serve(routes);
  arrivals<std::string> notices;
  auto options = site.dialing();
  options.on_fallback = [&](const std::string& notice) { notices.put(notice); };
  channel_dialer dialer(options);
  for (int i = 0; i < 2; ++i) {
    const auto client = dial_once(dialer);
    check_exchange(*client, *site.accepted.take());
  }
  CHECK(notices.take().find("426 Upgrade Required") != std::string::npos);
  CHECK(notices.empty());
}

TEST_CASE("channels have their own limit, and leave the other connections alone") {
  channel_site site({.address = "127.0.0.1:0", .connections_max = 1, .channel_connections_max = 3});
  auto routes = site.routes();
  routes.push_back({"GET", "/", [](auto&&...) { return http_response{}; }});
  site.serve(routes);
  std::vector<shared_end> ends;
  for (int i = 0; i < 3; ++i) {
    ends.push_back(dial_once(site.dialing()));
    ends.push_back(site.accepted.take());
  }
  CHECK(http_client(site.url).send({"GET", "/", {{"authorization", "Bearer secret"}}}).status ==
        200);
  check_exchange(*ends[0], *ends[1]);
}

TEST_CASE("a full server answers 503 until a channel has closed") {
  channel_site site({.address = "127.0.0.1:0", .connections_max = 9, .channel_connections_max = 1});
  site.serve(site.routes());
  auto client = dial_once(site.dialing());
  const auto server = site.accepted.take();
  CHECK(dial_once(site.dialing())->failure.value().status == 503);
  client.reset();
  server->closed.take();
  CHECK(dial_once(site.dialing())->open);
}

TEST_CASE("a polling request that is repeated does no harm, and a gap ends the session") {
  channel_site site;
  site.serve(site.routes());
  raw_session session(site.url);
  const auto server = site.accepted.take();
  for (int i = 0; i < 2; ++i) CHECK(session.ask("POST", "offset=0", frame_of_x).status == 204);
  CHECK(server->frames.take() == "x");
  CHECK(server->frames.empty());
  server->send("x");
  for (int i = 0; i < 2; ++i) CHECK(session.ask("GET", "offset=0").body == frame_of_x);
  for (const char* wrong : {"", "offset=", "offset=-1", "offset=5x"})
    CHECK(session.ask("GET", wrong).status == 400);
  CHECK(session.ask("POST", "offset=6", frame_of_x).status == 409);
  CHECK(server->closed.take() == "a request of the session was lost or came out of order");
  CHECK(session.ask("GET", "offset=5").status == 404);
}

TEST_CASE("polling sessions are limited, and expire when no request comes") {
  channel_site site;
  channel_route_options options;
  options.channel.silence_max = 3ms;
  site.serve(site.routes(options));
  raw_session session(site.url);
  CHECK(site.accepted.take()->closed.take() == "nothing was received in time");
  CHECK(session.ask("GET", "offset=0").status == 404);

  channel_site small;
  options = {};
  options.channel.channels_max = 1;
  small.serve(small.routes(options));
  const auto first = dial_once(small.dialing(false));
  CHECK(dial_once(small.dialing(false))->failure.value().status == 503);
}

TEST_CASE("a proxy's 502 closes a polling channel with that status") {
  channel_site site;
  auto routes = site.routes();
  routes[3].handler = [](auto&&...) { return http_response{502, "<html>"}; };
  site.serve(routes);
  const auto client = dial_once(site.dialing(false));
  client->send("x");
  CHECK(client->closed.take() == "the server answers 502 Bad Gateway");
}

TEST_CASE("requests and upgrades are forwarded, and an unreachable server gives 503") {
  channel_site behind, front;
  auto routes = behind.routes();
  const auto describe = [](const http_request& request, const auto&) {
    return http_response{201, request.query + request.body + request.field("x-forwarded-for"),
                         "text/plain", "Location: there\r\n"};
  };
  routes.push_back({"POST", "/describe", describe});
  behind.serve(routes);
  for (auto& route : routes) {
    route.handler = [address = behind.url.substr(7)](const http_request& request, const auto&) {
      return forward_request(request, address);
    };
  }
  front.serve(routes);
  const http_request request{"POST", "/describe", {{"authorization", "Bearer secret"}}, "b ", "q="};
  const auto response = http_client(front.url).send(request);
  CHECK(response.status == 201);
  CHECK(response.body == "q=b 127.0.0.1");
  CHECK(response.type == "text/plain");
  CHECK(response.fields == "X-Common: 1\r\nLocation: there\r\n");
  in_both_ways([&](bool websocket) {
    const auto client = dial_once(front.dialing(websocket));
    const auto server = behind.accepted.take();
    CHECK(server->origin.polling == !websocket);
    check_exchange(*client, *server);
  });
  const auto client = dial_once(front.dialing());
  behind.server.reset();
  CHECK_FALSE(client->closed.take().empty());
  CHECK(dial_once(front.dialing())->failure.value().status == 503);
}

TEST_CASE("both ends may close at the same time without waiting for each other") {
  in_both_ways([](bool websocket) {
    channel_site site;
    channel_route_options route;
    route.channel.linger_max = route.channel.silence_max = 1h;
    site.serve(site.routes(route));
    auto options = site.dialing(websocket);
    options.channel = route.channel;
    for (int i = 0; i < 200; ++i) {
      const std::array ends{dial_once(options), site.accepted.take()};
      for (const auto& end : ends) end->send("bye");
      for (const auto& end : ends) end->open->close();
      for (const auto& end : ends) CHECK(end->closed.take() == "");
    }
  });
}

TEST_CASE("a trusted certificate for another address is rejected") {
  const auto files = starling::conformance::make_certificates("http_channel_address");
  channel_site site({"127.0.0.2:0", 10, {}, https_server_context(files.certificate, files.key)});
  site.serve(site.routes());
  const auto url = "https://127.0.0.2:" + std::to_string(site.server->port());
  CHECK_THROWS_WITH(http_client(url, files.authority).send({"GET", "/"}),
                    doctest::Contains("certificate verify failed"));
}
