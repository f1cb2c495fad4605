#pragma once

#include "transports/http/client_driver.hpp"

namespace starling::deploy {

/// A client of the REST API.
class web_client {
 public:
  /// See transports::http_client.
  web_client(std::string url, std::string token, const std::string& authority)
      : client_(std::move(url), authority), token_(std::move(token)) {}

  /// Returns the body. Throws: http_error, with the server's reason; connection_error.
  std::string ask(transports::http_request request);

 private:
  transports::http_client client_;
  std::string token_;
};

}  // namespace starling::deploy
