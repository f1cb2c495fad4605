#include "actors/metrics/http_answer.hpp"

#include <utility>

#include "transports/http/gzip.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view allowed = "Allow: GET, HEAD, OPTIONS\r\n";
constexpr std::string_view home =
    "<!DOCTYPE html>\n<html lang=\"en\"><title>Starling</title>\n"
    "<p>A Starling process that runs. <a href=\"/metrics\">Its metrics</a> are for Prometheus;\n"
    "<a href=\"/healthz\">/healthz</a> answers while it lives.\n</html>\n";

std::string_view reason(int status) {
  constexpr std::array<std::pair<int, std::string_view>, 9> all = {{
      {200, "OK"},
      {204, "No Content"},
      {400, "Bad Request"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {414, "URI Too Long"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {505, "HTTP Version Not Supported"},
  }};
  for (const auto& [number, words] : all) {
    if (number == status) return words;
  }
  return "Unknown";
}

/// Of "/metrics?name=x", "/metrics/" and, as a proxy asks, "http://host/metrics": "/metrics".
std::string_view path_of(std::string_view target) {
  if (const auto scheme = target.find("://"); !target.starts_with('/') && scheme != target.npos) {
    const auto slash = target.find('/', scheme + 3);
    target = slash == target.npos ? "/" : target.substr(slash);
  }
  target = target.substr(0, target.find_first_of("?#"));
  while (target.size() > 1 && target.ends_with('/')) target.remove_suffix(1);
  return target;
}

/// "gzip, deflate" has it, "gzip;q=0" does not.
bool takes_gzip(std::string_view accepted) {
  const auto at = accepted.find("gzip");
  if (at == accepted.npos) return false;
  const auto one = accepted.substr(at, accepted.find(',', at) - at);
  const auto weight = one.find("q=0");
  return weight == one.npos || one.find_first_of("123456789", weight) != one.npos;
}

http_answer metrics_answer(const http_request& asked, std::string text) {
  http_answer out{.body = std::move(text), .type = "text/plain; version=0.0.4; charset=utf-8"};
  out.fields = "Vary: Accept-Encoding\r\n";
  if (!takes_gzip(asked.accepted)) return out;
  if (auto packed = gzip(out.body); !packed.empty()) {
    out.body = std::move(packed);
    out.fields = "Vary: Accept-Encoding\r\nContent-Encoding: gzip\r\n";
  }
  return out;
}

http_answer page(const http_request& asked, const std::function<std::string()>& metrics) {
  const auto path = path_of(asked.target);
  if (path == "/metrics") return metrics_answer(asked, metrics());
  if (path == "/healthz") return {.body = "ok\n"};
  if (path == "/") return {.body = std::string(home), .type = "text/html; charset=utf-8"};
  return {.status = 404, .body = "404 Not Found: the metrics are at /metrics\n"};
}

}  // namespace

http_answer only_status(int status) {
  return {.status = status,
          .body = std::to_string(status) + ' ' + std::string(reason(status)) + '\n'};
}

http_answer answer_to(const http_request& asked, const std::function<std::string()>& metrics) {
  if (!asked.names_host) return only_status(400);
  if (asked.method == "OPTIONS") return {.status = 204, .fields = allowed};
  if (asked.method != "GET" && asked.method != "HEAD") {
    auto out = only_status(405);
    out.fields = allowed;
    return out;
  }
  auto out = page(asked, metrics);
  out.shows_body = asked.method == "GET";
  return out;
}

std::string to_bytes(const http_answer& answer, std::string_view date) {
  std::string out = "HTTP/1.1 " + std::to_string(answer.status) + ' ';
  out.append(reason(answer.status)).append("\r\nDate: ").append(date).append("\r\n");
  if (answer.status != 204) {
    out.append("Content-Type: ").append(answer.type);
    out.append("\r\nContent-Length: ").append(std::to_string(answer.body.size())).append("\r\n");
  }
  out.append(answer.fields).append("Connection: close\r\n\r\n");
  if (answer.shows_body) out.append(answer.body);
  return out;
}

}  // namespace starling::actors
