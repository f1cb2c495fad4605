#pragma once

#include <doctest/doctest.h>

#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>

#include "messages/types/text_bytes.hpp"
#include "transports/http/channel/dialer_driver.hpp"
#include "transports/http/channel/routes_driver.hpp"

namespace starling::transports::testing {

/// Values from other threads. `take` fails the test if none comes within a minute.
template <class Value>
class arrivals {
 public:
  void put(Value value) {
    const std::scoped_lock lock(mutex_);
    values_.push_back(std::move(value));
    arrived_.notify_all();
  }
  Value take() {
    std::unique_lock lock(mutex_);
    REQUIRE(arrived_.wait_for(lock, std::chrono::minutes(1), [&] { return !values_.empty(); }));
    auto value = std::move(values_.front());
    values_.pop_front();
    return value;
  }
  [[nodiscard]] bool empty() {
    const std::scoped_lock lock(mutex_);
    return values_.empty();
  }

 private:
  std::mutex mutex_;
  std::condition_variable arrived_;
  std::deque<Value> values_;
};

struct channel_end {
  arrivals<std::string> frames;
  arrivals<std::string> closed;
  channel_origin origin;
  std::optional<dial_failure> failure;
  std::unique_ptr<channel> open;  ///< Last, so that its events end first.

  channel_events adopt(std::unique_ptr<channel> opened) {
    open = std::move(opened);
    return {.received =
                [this](const std::vector<std::byte>& frame) {
                  frames.put({reinterpret_cast<const char*>(frame.data()), frame.size()});
                },
            .closed = [this](std::string why) { closed.put(std::move(why)); }};
  }
  void send(std::string_view frame) const {
    REQUIRE(open->send(messages::bytes_of(frame)) == send_status::accepted);
  }
};
using shared_end = std::shared_ptr<channel_end>;

/// A guarded server on loopback, with the token "secret" and the worker token "labour".
struct channel_site {
  http_guard guard{"secret", 1e6, "labour"};
  arrivals<shared_end> accepted;
  std::optional<http_server> server;
  std::string url;

  explicit channel_site(const http_server::options& options = {"127.0.0.1:0", 100}) {
    server.emplace(options);
    url =
        (options.tls ? "https://127.0.0.1:" : "http://127.0.0.1:") + std::to_string(server->port());
  }

  std::vector<http_route> routes(const channel_route_options& options = {}) {
    const auto accept = [this](std::unique_ptr<channel> opened, const channel_origin& origin) {
      const auto end = std::make_shared<channel_end>();
      end->origin = origin;
      auto events = end->adopt(std::move(opened));
      accepted.put(end);
      return events;
    };
    return channel_routes(accept, options);
  }

  void serve(std::vector<http_route> all) {
    const auto admit = [this](const auto& known, const http_request& head) -> const http_route& {
      for (const http_route& route : known) {
        const auto stem = route.path.substr(0, route.path.find('*'));
        const bool matches = stem == route.path ? head.path == stem : head.path.starts_with(stem);
        if (!matches || route.method != head.method) continue;
        guard.admit(head, route.access, {});
        return route;
      }
      throw http_error(404, "not_found", "no route");
    };
    const auto reject = [](const std::exception& error) {
      return http_response{dynamic_cast<const http_error&>(error).status,
                           R"({"message":")" + std::string(error.what()) + "\"}"};
    };
    server->serve({std::move(all), admit, reject, [](auto) {}, [] { return "X-Common: 1\r\n"; }});
  }

  [[nodiscard]] dial_options dialing(bool websocket = true) const {
    return {.url = url, .fields = {{"authorization", "Bearer labour"}}, .websocket = websocket};
  }
};

/// Returns an end that is open or has a failure.
inline shared_end dial_once(channel_dialer& dialer) {
  auto end = std::make_shared<channel_end>();
  const auto done = std::make_shared<arrivals<bool>>();
  dialer.dial(
      [&end = *end, done](std::unique_ptr<channel> opened) {
        auto events = end.adopt(std::move(opened));
        done->put(true);
        return events;
      },
      [&end = *end, done](dial_failure failure) {
        end.failure = std::move(failure);
        done->put(false);
      });
  done->take();
  return end;
}

inline shared_end dial_once(dial_options options) {
  channel_dialer dialer(std::move(options));
  return dial_once(dialer);
}

}  // namespace starling::transports::testing
