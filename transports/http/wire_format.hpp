#pragma once

#include <memory>
#include <optional>

#include "transports/http/message.hpp"

// HTTP/1.1 as bytes (RFC 9112). A parser reads one message. It removes what it has parsed from the
// front of `bytes`, returns nothing while it needs more, and throws http_error.

namespace starling::transports {

class http_request_parser {
 public:
  explicit http_request_parser(std::size_t body_bytes_max);
  std::optional<http_request> read_head(std::string& bytes);
  std::optional<std::string> read_body(std::string& bytes);
  /// The Content-Length; of a chunked body, the bytes that have arrived.
  [[nodiscard]] std::size_t body_bytes() const;

 private:
  struct state;
  std::shared_ptr<state> state_;
};

class http_response_parser {
 public:
  /// `head_only`: for the response to CONNECT, which has no body whatever its fields say.
  explicit http_response_parser(std::size_t body_bytes_max, bool head_only = false);
  /// `closed`: no bytes follow, which ends a body that has no length.
  std::optional<http_response> read(std::string& bytes, bool closed);

 private:
  struct state;
  std::shared_ptr<state> state_;
};

/// Returns "404 Not Found" for 404.
std::string status_text(int status);
std::string serialize_head(const http_request& request);
std::string serialize_head(const http_response& response);

}  // namespace starling::transports
