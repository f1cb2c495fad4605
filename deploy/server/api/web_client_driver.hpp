#pragma once

#include <optional>

#include "deploy/server/api/web_line_driver.hpp"

namespace starling::deploy {

/// Asks one server, over a connection that it keeps.
class web_client {
 public:
  /// `url`: http://HOST:PORT or https://HOST:PORT. Throws: std::runtime_error.
  web_client(std::string url, std::string token, const std::string& authority);

  /// Returns the body. Throws: web_refusal, as the server has said it; line_broken.
  std::string ask(web_request asked);

 private:
  std::string address_;
  std::string token_;
  tls_context tls_;
  actors::descriptor socket_;
  std::optional<web_line> line_;
};

}  // namespace starling::deploy
