#pragma once

#include "transports/http/client_driver.hpp"

namespace starling::deploy {

/// A client of the REST API.
class web_client {
 public:
  /// See transports::http_client, which finds the token of this user's server if none is given.
  web_client(const std::string& url, std::string token, const std::string& authority)
      : client_(url, authority), token_(std::move(token)) {}

  /// Returns the body. Throws: http_error, with the server's reason; connection_error.
  std::string ask(transports::http_request request);
  /// Whether any request has succeeded, which shows that the address and the token are right.
  [[nodiscard]] bool has_answered() const { return has_answered_; }

 private:
  transports::http_client client_;
  std::string token_;
  bool has_answered_ = false;
};

/// Whether `ask` has thrown this because the server, or its proxy, is down or busy.
bool is_temporary(const std::exception& error);

}  // namespace starling::deploy
