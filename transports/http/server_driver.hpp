#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "transports/http/guard.hpp"

namespace starling::transports {

struct tls_context;

/// Routes with the same pool share its threads, so a handler that blocks delays only those routes.
/// A pool of no threads stands for the I/O thread, whose handlers must not block.
struct http_pool {
  std::string_view name = "default";
  std::size_t threads = 2;
};

struct http_route {
  std::string method;
  std::string path;  ///< A final * matches any text, which the handler receives as `rest`.
  std::function<http_response(const http_request&, const std::string& rest)> handler;
  http_guard::access access = http_guard::access::token;
  std::size_t body_bytes_max = 1 << 20;
  http_pool pool{};
  /// Its connections count against `channel_connections_max` and not against `connections_max`.
  bool carries_channel = false;
};

/// What a server serves. Only `reject` is called outside the I/O thread.
struct http_service {
  std::vector<http_route> routes;
  /// Chooses one of the routes before the body is read. Throws: http_error.
  std::function<const http_route&(const std::vector<http_route>&, const http_request& head)> admit;
  /// Returns the response to what the parser, `admit` or a handler has thrown.
  std::function<http_response(const std::exception&)> reject;
  /// Reports a connection that is closed without a response: "too_many" or "too_slow".
  std::function<void(std::string_view reason)> dropped;
  /// Returns the header fields that every response has.
  std::function<std::string()> common_fields;
};

/// Serves HTTP/1.1 until it is destroyed. One thread serves all connections, and handlers run in
/// their routes' pools.
///
/// Limits: 256 MiB of request bodies at a time. Beyond `connections_max`, the oldest connection
///         that has not presented the token is closed, or else the new one.
class http_server {
 public:
  struct options {
    std::string address;  ///< HOST:PORT; port 0 picks a free one.
    std::size_t connections_max;
    http_limits limits{};
    std::shared_ptr<tls_context> tls{};
    bool prefer_ipv4 = false;  ///< If HOST is a name. "localhost" always prefers it.
    /// A WebSocket takes one, and a polling channel two; more are answered 503. The server lowers
    /// it as far as the limit of open files requires.
    std::size_t channel_connections_max = 20'480;
    std::string published_token{};  ///< For this user's clients to find; see `find_local_token`.
  };
  /// Listens, but accepts connections only after `serve`. Throws: connection_error.
  explicit http_server(options settings);
  /// Waits for the handlers that are running, and closes all connections and channels.
  ~http_server();

  void serve(http_service service);
  [[nodiscard]] std::uint16_t port() const;
  /// The file that holds `published_token`; empty if there is none.
  [[nodiscard]] std::string token_file() const;

  struct state;

 private:
  std::unique_ptr<state> state_;
};

/// Raises the process's soft limit of open files as far as a server with many channels needs and
/// the hard limit allows. Call it before making the server.
void raise_open_files_limit();

}  // namespace starling::transports
