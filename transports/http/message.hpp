#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>

#include "messages/types/time.hpp"

namespace starling::transports {

/// A module of 50 MiB and the rest of its request fit.
inline constexpr std::size_t http_body_bytes_max = 51 << 20;

/// The limits of one connection, at a server or a client.
struct http_limits {
  /// For a head, a body or a response; each 64 KiB that is transferred adds a second.
  messages::duration timeout = std::chrono::seconds(30);
  /// The connection carries one request, whose body is ignored, and `timeout` covers all of it.
  bool single_request = false;
  std::size_t body_bytes_max = http_body_bytes_max;
};

/// What a request has presented.
enum class http_credential : unsigned char { none, worker_token, token };

class http_channel_host;
struct http_upgrade;

/// The state of a server's connection. Its handlers and `on_close` never run concurrently.
struct http_session {
  std::string address;
  std::function<void()> on_close{};  ///< Is not called when the server shuts down.
  /// Resumes a deferred response. Any thread may call a copy, even after the server is destroyed.
  std::function<void()> wake{};
  http_credential credential = http_credential::none;  ///< Of this request; the guard sets it.
  http_channel_host* channels = nullptr;               ///< For routes that carry channels.
};

struct http_request {
  std::string method;
  std::string path;
  std::map<std::string, std::string> fields{};  ///< By their names in lower case.
  std::string body{};
  std::string query{};
  http_session* session = nullptr;  ///< This and the flags below are set at a server.
  bool keep_alive = false;
  bool chunked = false;
  bool expects_continue = false;
  bool has_valid_host = true;  ///< HTTP/1.1 requires exactly one Host field.

  [[nodiscard]] std::string field(const std::string& name) const {
    const auto found = fields.find(name);
    return found == fields.end() ? "" : found->second;
  }
};

struct http_response {
  int status = 200;
  std::string body{};
  std::string type = "application/json";
  std::string fields{};  ///< Further header fields, each with its line end.
  /// Replaces the body: the server sends what it returns twice a second until the client leaves.
  std::function<std::string()> stream{};
  /// Replaces the response: the server calls it after `http_session::wake` or `deferred_for`,
  /// possibly earlier, and it may defer again. The request stays valid and holds no thread.
  std::function<http_response()> deferred{};
  messages::duration deferred_for{};
  std::string status_line{};  ///< This, `type`, `fields` and `keep_alive` are set at a client.
  bool keep_alive = false;
  /// Replaces the response: it takes over the connection, on the server's I/O thread.
  std::function<void(http_upgrade)> upgrade{};
};

/// A rejected request or an unreadable message.
struct http_error : std::runtime_error {
  http_error(int code, std::string name, const std::string& message, std::string more = {})
      : runtime_error(message), status(code), reason(std::move(name)), fields(std::move(more)) {}
  int status;
  std::string reason;  ///< The name under which it is counted.
  std::string fields;  ///< For the response.
};

struct connection_error : std::runtime_error {
  enum class cause : unsigned char { not_opened, timed_out, closed };
  enum class detail : unsigned char { none, not_tls, certificate, proxy_forbids };
  connection_error(cause what, const std::string& message, detail more = detail::none)
      : runtime_error(message), why(what), known(more) {}
  cause why;
  detail known;
};

}  // namespace starling::transports
