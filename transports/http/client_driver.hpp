#pragma once

#include <memory>

#include "transports/http/url.hpp"

namespace starling::transports {

/// `url`: http://HOST:PORT or https://HOST:PORT, with or without a path prefix; these use the proxy
/// that the environment names (see `proxy_for`), and a bare HOST:PORT does not. `authority`: a PEM
/// file; if it is empty, the system's authorities are trusted. Throws: std::runtime_error.
http_target make_http_target(std::string_view url, const std::string& authority);

/// `proxy_for` with the variables of this process.
std::optional<http_proxy> proxy_from_environment(const http_url& url);

/// A blocking client of one server, for one thread at a time. It keeps its connection, and opens
/// another when the server has closed that. A request without Authorization gets the token of this
/// user's server on loopback; see `find_local_token`.
class http_client {
 public:
  /// See `make_http_target`.
  explicit http_client(std::string_view url, const std::string& authority = {},
                       const http_limits& limits = {});

  /// Throws: connection_error; http_error if the response is malformed or too long.
  http_response send(http_request request);
  /// HOST:PORT.
  [[nodiscard]] const std::string& address() const;

 private:
  struct state;
  std::shared_ptr<state> state_;
};

}  // namespace starling::transports
