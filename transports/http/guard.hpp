#pragma once

#include "transports/http/message.hpp"

namespace starling::transports {

/// Whether HOST or HOST:PORT can mean nothing but this machine.
bool names_loopback(std::string_view host);

/// Who may ask, and how often. It looks at the head of a request alone.
class http_guard {
 public:
  enum class access : unsigned char {
    anybody,
    token,
    worker,  ///< With the token, at any rate: the gateway sets their pace.
  };
  /// Without a token the server has to listen on loopback.
  http_guard(std::string token, double requests_per_second)
      : token_(std::move(token)), rate_(requests_per_second) {}

  /// Throws: http_error: other_origin, other_host, rate_limited, no_token.
  void admit(const http_request& head, access needed, messages::time_point now);

 private:
  void spend(const std::string& who, messages::time_point now);

  std::string token_;
  double rate_;
  std::map<std::string, messages::time_point> paid_until_;
};

}  // namespace starling::transports
