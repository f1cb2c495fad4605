#pragma once

#include <memory>

#include "transports/http/message.hpp"

namespace starling::transports {

/// A blocking client of one server, for one thread at a time. It keeps its connection, and opens
/// another when the server has closed that.
class http_client {
 public:
  /// `url`: http://HOST:PORT, https://HOST:PORT or HOST:PORT. `authority`: a PEM file; if it is
  /// empty, the system's authorities are trusted. Throws: std::runtime_error.
  explicit http_client(std::string url, const std::string& authority = {},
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
