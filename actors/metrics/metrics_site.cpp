#include "actors/metrics/metrics_site.hpp"

#include "transports/http/guard.hpp"
#include "transports/http/gzip.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::actors {

namespace {

constexpr const char* plain_text_type = "text/plain; charset=utf-8";
constexpr const char* home_page =
    "<!DOCTYPE html>\n<html lang=\"en\"><title>Starling</title>\n<p>A Starling process that runs. "
    "<a href=\"/metrics\">Its metrics</a> are for Prometheus;\n<a href=\"/healthz\">/healthz</a> "
    "answers while its actors do.\n</html>\n";

/// "gzip, deflate" accepts it, and "gzip;q=0" does not.
bool accepts_gzip(std::string_view encodings) {
  const auto at = encodings.find("gzip");
  if (at == encodings.npos) return false;
  const auto one = encodings.substr(at, encodings.find(',', at) - at);
  const auto weight = one.find("q=0");
  return weight == one.npos || one.find_first_of("123456789", weight) != one.npos;
}

bool has_metrics_token(const transports::http_request& request, const std::string& token) {
  constexpr std::string_view parameter = "token=";
  return transports::has_bearer_token(request.field("authorization"), token) ||
         (request.query.starts_with(parameter) &&
          transports::has_bearer_token("Bearer " + request.query.substr(parameter.size()), token));
}

}  // namespace

transports::http_response status_page(int status) {
  return {status, transports::status_text(status) + '\n', plain_text_type};
}

transports::http_response metrics_site(const transports::http_request& request,
                                       const std::function<std::string()>& metrics, bool ready,
                                       const std::function<std::string()>& health_problem,
                                       const std::string& token) {
  if (!request.has_valid_host) return status_page(400);
  if (request.method != "GET" && request.method != "HEAD") {
    auto response = request.method == "OPTIONS" ? transports::http_response{204} : status_page(405);
    response.fields = "Allow: GET, HEAD, OPTIONS\r\n";
    return response;
  }
  auto path = request.path.substr(0, request.path.find('#'));
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  if (path == "/") return {200, home_page, "text/html; charset=utf-8"};
  if (health_problem && (path == "/healthz" || path == "/readyz")) {
    if (const auto problem = health_problem(); !problem.empty())
      return {503, problem + '\n', plain_text_type};
  }
  if (path == "/healthz") return {200, "ok\n", plain_text_type};
  if (path == "/readyz") return status_page(ready ? 200 : 503);
  if (path != "/metrics")
    return {404, "404 Not Found: the metrics are at /metrics\n", plain_text_type};
  if (!token.empty() && !has_metrics_token(request, token)) {
    return {401, "401 Unauthorized (accepted: Authorization: Bearer TOKEN, or ?token=TOKEN)\n",
            plain_text_type, "WWW-Authenticate: Bearer\r\n"};
  }
  transports::http_response response{200, metrics(), "text/plain; version=0.0.4; charset=utf-8",
                                     "Vary: Accept-Encoding\r\n"};
  if (!accepts_gzip(request.field("accept-encoding"))) return response;
  if (auto compressed = transports::gzip(response.body); !compressed.empty()) {
    response.body = std::move(compressed);
    response.fields += "Content-Encoding: gzip\r\n";
  }
  return response;
}

}  // namespace starling::actors
