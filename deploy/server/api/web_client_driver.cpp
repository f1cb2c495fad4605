#include "deploy/server/api/web_client_driver.hpp"

#include "deploy/report/figures/figures.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

namespace {

/// OpenSSL's messages do not say what a user can do.
std::string tls_hint(transports::connection_error::detail known) {
  using detail = transports::connection_error::detail;
  if (known == detail::not_tls) return ": the server does not use TLS; try http://";
  if (known == detail::certificate)
    return ": the server's certificate must name its host and come from a trusted authority (--ca)";
  return "";
}

}  // namespace

std::string web_client::ask(http_request request) try {
  if (!token_.empty()) request.fields["authorization"] = "Bearer " + token_;
  auto response = client_.send(std::move(request));
  if (response.status < 300) {
    has_answered_ = true;
    return std::move(response.body);
  }
  const auto body = parse_object(response.body.starts_with('{') ? response.body : "{}");
  auto fallback = client_.address() + " answers " + std::to_string(response.status);
  if (response.status == 413)
    fallback += ": a proxy limits the size of requests (in nginx: client_max_body_size)";
  throw http_error(response.status, printable(body.value("error", "")),
                   printable(body.value("message", fallback)));
} catch (const transports::connection_error& error) {
  throw transports::connection_error(error.why, error.what() + tls_hint(error.known), error.known);
}

bool is_temporary(const std::exception& error) {
  if (dynamic_cast<const transports::connection_error*>(&error) != nullptr) return true;
  const auto* rejection = dynamic_cast<const http_error*>(&error);
  return rejection != nullptr &&
         (rejection->status == 429 || (rejection->status >= 502 && rejection->status <= 504));
}

}  // namespace starling::deploy
