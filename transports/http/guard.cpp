#include "transports/http/guard.hpp"

#include <sodium/utils.h>

namespace starling::deploy {

bool names_loopback(std::string_view host) {
  if (!host.ends_with(']')) host = host.substr(0, host.rfind(':'));
  return host == "localhost" || host == "[::1]" ||
         (host.starts_with("127.") && host.find_first_not_of("0123456789.") == host.npos);
}

void web_guard::admit(const web_request& head, access needed, messages::time_point now) {
  const auto host = head.field("host"), origin = head.field("origin"),
             site = head.field("sec-fetch-site");
  const bool foreign =
      (!origin.empty() && origin != "http://" + host && origin != "https://" + host) ||
      (needed != access::anybody && site.ends_with("-site"));
  if (foreign) throw web_refusal(403, "other_origin", "pages of other origins are not served");
  // A stranger's name may have been made to lead here (DNS rebinding).
  if (token_.empty() && !names_loopback(host))
    throw web_refusal(403, "other_host",
                      "without a token, Host is localhost or a loopback address");
  const auto shown = head.field("authorization"), right = "Bearer " + token_;
  const bool known =
      token_.empty() || (shown.size() == right.size() &&
                         sodium_memcmp(shown.data(), right.data(), right.size()) == 0);
  if (!known || needed != access::worker)
    spend((known ? "" : "stranger ") + head.visit->address, now);
  if (!known && needed != access::anybody)
    throw web_refusal(401, "no_token",
                      "the token is missing or wrong (accepted: Authorization: Bearer TOKEN)");
}

/// The generic cell rate algorithm, with bursts of one second's worth.
void web_guard::spend(const std::string& who, messages::time_point now) {
  using namespace std::chrono;
  constexpr std::size_t addresses_max = 10'000;
  if (paid_until_.size() > addresses_max) paid_until_.clear();
  auto& paid = paid_until_[who];
  const auto next =
      std::max(paid, now) + duration_cast<messages::duration>(duration<double>(1 / rate_));
  if (next > now + seconds(1)) {
    throw web_refusal(429, "rate_limited",
                      "more than " + std::to_string(static_cast<long>(rate_)) +
                          " requests a second from one address");
  }
  paid = next;
}

}  // namespace starling::deploy
