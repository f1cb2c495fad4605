#include "transports/http/guard.hpp"

#include <sodium/utils.h>
#include <strings.h>

namespace starling::transports {

/// The scheme is case-insensitive, and one or more spaces follow it (RFC 9110, 11.1 and 11.4).
bool has_bearer_token(const std::string& credentials, const std::string& token) {
  constexpr std::string_view scheme = "bearer ";
  if (::strncasecmp(credentials.c_str(), scheme.data(), scheme.size()) != 0) return false;
  const auto first = credentials.find_first_not_of(' ', scheme.size());
  return first != credentials.npos && credentials.size() - first == token.size() &&
         sodium_memcmp(&credentials[first], token.data(), token.size()) == 0;
}

bool names_loopback(std::string_view host) {
  if (!host.ends_with(']')) host = host.substr(0, host.rfind(':'));
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

void http_guard::admit(const http_request& head, access needed, messages::time_point now) {
  const auto host = head.field("host"), origin = head.field("origin"),
             site = head.field("sec-fetch-site");
  const bool foreign =
      (!origin.empty() && origin != "http://" + host && origin != "https://" + host) ||
      (needed != access::anybody && site.ends_with("-site"));
  if (foreign) throw http_error(403, "other_origin", "pages of other origins are not served");
  const auto credential = credential_of(head);
  head.session->credential = credential;
  const bool known = credential != http_credential::none;
  if (!known || needed != access::worker)
    spend((known ? "" : "stranger ") + head.session->address, now);
  if (!known && needed != access::anybody)
    throw http_error(401, "no_token",
                     "the token is missing or wrong (accepted: Authorization: Bearer TOKEN)");
  if (credential == http_credential::worker_token && needed == access::token) {
    throw http_error(403, "worker_token",
                     "the worker token only fetches work and content; this request needs the "
                     "server's token");
  }
}

http_credential http_guard::credential_of(const http_request& head) const {
  const auto presented = head.field("authorization");
  if (has_bearer_token(presented, token_)) return http_credential::token;
  if (has_bearer_token(presented, worker_token_)) return http_credential::worker_token;
  return http_credential::none;
}

/// The generic cell rate algorithm, with bursts of one second's worth.
void http_guard::spend(const std::string& who, messages::time_point now) {
  using namespace std::chrono;
  constexpr std::size_t addresses_max = 10'000;
  if (paid_until_.size() > addresses_max) paid_until_.clear();
  auto& paid = paid_until_[who];
  const auto next =
      std::max(paid, now) + duration_cast<messages::duration>(duration<double>(1 / rate_));
  if (next > now + seconds(1)) {
    throw http_error(429, "rate_limited",
                     "more than " + std::to_string(static_cast<long>(rate_)) +
                         " requests a second from one address");
  }
  paid = next;
}

}  // namespace starling::transports
