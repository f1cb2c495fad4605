#include "transports/http/server_driver.hpp"

#include <doctest/doctest.h>
#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <future>
#include <list>
#include <optional>
#include <semaphore>

#include "transports/http/client_driver.hpp"

using namespace starling::transports;
using namespace std::chrono_literals;

namespace {

/// Serves `/echo`, and whatever a test adds. Routes are chosen by their path.
struct test_server {
  std::counting_semaphore<> dropped{0};
  std::string drop_reason;
  std::optional<http_server> server;
  std::string url;

  explicit test_server(std::vector<http_route> routes, std::size_t connections_max = 100,
                       const http_limits& limits = {}) {
    server.emplace(http_server::options{"127.0.0.1:0", connections_max, limits});
    url = "127.0.0.1:" + std::to_string(server->port());
    const auto echo = [](const http_request& request, const auto&) {
      return http_response{200, request.body};
    };
    routes.push_back({"POST", "/echo", echo, http_guard::access::anybody, http_body_bytes_max});
    const auto admit = [](const auto& all, const http_request& head) -> const http_route& {
      return *std::ranges::find(all, head.path, &http_route::path);
    };
    const auto drop = [this](std::string_view reason) {
      drop_reason = reason;
      dropped.release();
    };
    const auto reject = [](const std::exception& error) {
      return http_response{500, error.what()};
    };
    server->serve({std::move(routes), admit, reject, drop, [] { return ""; }});
  }

  [[nodiscard]] std::future<std::string> request_later(const char* path) const {
    return std::async(std::launch::async, [at = url, path] {
      return http_client(at).send({"GET", path}).body;
    });
  }
};

/// Tells the first request of a connection from later ones.
http_response is_first(const http_request& request, const std::string& /*rest*/) {
  if (request.session->on_close) return {200, "later"};
  request.session->on_close = [] {};
  return {200, "first"};
}

}  // namespace

TEST_CASE("a body larger than the socket's buffers travels both ways") {
  const test_server site({});
  std::string body(8 << 20, 'a');
  for (std::size_t i = 0; i < body.size(); i += 997) body[i] = static_cast<char>(i);
  CHECK((http_client(site.url).send({"POST", "/echo", {}, body}).body == body));
}

TEST_CASE("a connection is kept after a handler has thrown, and its end is reported") {
  std::promise<void> closed;
  const auto fail = [&](const http_request& request, const auto&) -> http_response {
    request.session->on_close = [&] { closed.set_value(); };
    throw std::runtime_error("broken");
  };
  const test_server site({{"GET", "/first", is_first}, {"GET", "/fail", fail}});
  {
    http_client client(site.url);
    CHECK(client.send({"GET", "/first"}).body == "first");
    CHECK(client.send({"GET", "/fail"}).body == "broken");
    CHECK(client.send({"GET", "/first"}).body == "later");
  }
  CHECK(closed.get_future().wait_for(60s) == std::future_status::ready);
}

TEST_CASE("a handler that blocks delays no route of another pool") {
  std::promise<void> entered, released;
  const auto block = [&](const auto&...) {
    entered.set_value();
    released.get_future().wait();
    return http_response{200, "late"};
  };
  const test_server site({{.method = "GET", .path = "/block", .handler = block, .pool = {"b", 1}}});
  auto blocked = site.request_later("/block");
  entered.get_future().wait();
  CHECK(http_client(site.url).send({"POST", "/echo", {}, "soon"}).body == "soon");
  released.set_value();
  CHECK(blocked.get() == "late");
}

TEST_CASE("deferred responses hold no thread, and resume when they are woken") {
  constexpr int count = 20;
  std::counting_semaphore<> waiting{0};
  std::vector<std::function<void()>> wakes;
  const auto wait = [&](const http_request& request, const auto&) {
    wakes.push_back(request.session->wake);
    waiting.release();
    return http_response{.deferred =
                             [] {
                               return http_response{200, "woken"};
                             },
                         .deferred_for = 1h};
  };
  test_server site({{.method = "GET", .path = "/wait", .handler = wait, .pool = {"one", 1}}});
  std::list<std::future<std::string>> responses;
  for (int i = 0; i < count; ++i) responses.push_back(site.request_later("/wait"));
  for (int i = 0; i < count; ++i) waiting.acquire();
  for (const auto& wake : wakes) wake();
  for (auto& response : responses) CHECK(response.get() == "woken");

  auto abandoned = site.request_later("/wait");
  waiting.acquire();
  site.server.reset();
  wakes.back()();
  CHECK_THROWS_WITH_AS(abandoned.get(), "the connection has ended", connection_error);
}

TEST_CASE("a deferred response resumes after its time, or at once if it was woken early") {
  const auto resumed = [] { return http_response{200, "resumed"}; };
  const auto brief = [&](const auto&...) {
    return http_response{.deferred = resumed, .deferred_for = 1ms};
  };
  const auto early = [&](const http_request& request, const auto&) {
    request.session->wake();
    return http_response{.deferred = resumed, .deferred_for = 1h};
  };
  const test_server site({{"GET", "/brief", brief}, {"GET", "/early", early}});
  CHECK(site.request_later("/brief").get() == "resumed");
  CHECK(site.request_later("/early").get() == "resumed");
}

TEST_CASE("a full server closes a connection without the token, or else the new one") {
  test_server site({{"GET", "/first", is_first}}, 2);
  http_client first(site.url), stranger(site.url), second(site.url), third(site.url);
  first.send({"GET", "/first"});
  stranger.send({"POST", "/echo"});
  CHECK(second.send({"GET", "/first"}).body == "first");
  CHECK_THROWS_AS(third.send({"GET", "/first"}), connection_error);
  CHECK(first.send({"GET", "/first"}).body == "later");
  for (int i = 0; i < 2; ++i) site.dropped.acquire();
  CHECK(site.drop_reason == "too_many");
}

TEST_CASE("the server closes a silent connection") {
  test_server site({}, 100, {.timeout = 1ms});
  const int silent = ::socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in to{AF_INET, htons(site.server->port()), {htonl(INADDR_LOOPBACK)}, {}};
  REQUIRE(::connect(silent, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0);
  char byte = 0;
  CHECK(::recv(silent, &byte, 1, 0) == 0);
  ::close(silent);
  site.dropped.acquire();
  CHECK(site.drop_reason == "too_slow");
}

TEST_CASE("a client gives up when no response comes in time") {
  const http_server idle({"127.0.0.1:0", 1});
  http_client client("127.0.0.1:" + std::to_string(idle.port()), "", {.timeout = 1ms});
  CHECK_THROWS_WITH_AS(client.send({"GET", "/"}), "the other side takes too long",
                       connection_error);
}

TEST_CASE("a client waits longer for the response to a large upload") {
  std::promise<void> uploaded;
  std::promise<void> release;
  const auto hold = [&, released = release.get_future().share()](const http_request& request,
                                                                 const auto&) {
    if (!request.body.empty()) uploaded.set_value();
    released.wait();
    return http_response{200, "late"};
  };
  const test_server site(
      {{"POST", "/hold", hold, http_guard::access::anybody, http_body_bytes_max}});
  const auto post = [&](std::size_t bytes) -> std::string {
    try {
      http_client client(site.url, {}, {.timeout = 1s});
      return client.send({"POST", "/hold", {}, std::string(bytes, 'a')}).body;
    } catch (const connection_error& error) {
      return error.what();
    }
  };
  auto large = std::async(std::launch::async, post, 8 << 20);
  // The small request starts later and gives up, while the large one still waits.
  CHECK(uploaded.get_future().wait_for(60s) == std::future_status::ready);
  CHECK(post(0) == "the other side takes too long");
  release.set_value();
  CHECK(large.get() == "late");
}
