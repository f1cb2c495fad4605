#pragma once

#include "transports/http/message.hpp"

namespace starling::transports {

/// Whether HOST or HOST:PORT can mean nothing but this machine.
bool names_loopback(std::string_view host);

/// Whether the value of an Authorization field has this token. None has an empty token.
bool has_bearer_token(const std::string& credentials, const std::string& token);

/// Who may ask, and how often. It looks at the head of a request alone.
class http_guard {
 public:
  enum class access : unsigned char {
    anybody,
    token,
    worker,  ///< With the token or the worker token, and without a rate limit.
  };
  /// The worker token, if there is one, opens only routes of access `worker`.
  http_guard(std::string token, double requests_per_second, std::string worker_token = {})
      : token_(std::move(token)),
        worker_token_(std::move(worker_token)),
        rate_(requests_per_second) {}

  /// Sets `head.session->credential`.
  /// Throws: http_error: other_origin, rate_limited, no_token, worker_token.
  void admit(const http_request& head, access needed, messages::time_point now);

 private:
  [[nodiscard]] http_credential credential_of(const http_request& head) const;
  void spend(const std::string& who, messages::time_point now);

  std::string token_;
  std::string worker_token_;
  double rate_;
  std::map<std::string, messages::time_point> paid_until_;
};

}  // namespace starling::transports
