#include "deploy/server/api/web_server_driver.hpp"

#include <unistd.h>

#include "deploy/library/state/token_file_driver.hpp"
#include "deploy/server/api/web_json.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/tls_driver.hpp"

namespace starling::deploy {

namespace {

std::filesystem::path stored_token_file(const web_options& options) {
  return std::filesystem::path(options.state_folder) / "token";
}

std::string token_to_require(const web_options& options) {
  if (!options.token.empty()) return options.token;
  if (!options.state_folder.empty()) return stored_token(stored_token_file(options));
  // A host opens its page again whenever the list of hosts changes.
  static const auto of_process = fresh_token();
  return of_process;
}

transports::http_server::options http_options(const web_options& options,
                                              const std::string& token) {
  const auto connections_max = std::min(2048L, ::sysconf(_SC_OPEN_MAX) / 2);
  transports::http_server::options settings{options.address,
                                            static_cast<std::size_t>(connections_max)};
  if (!options.certificate.empty() || !options.tls_key.empty())
    settings.tls = transports::https_server_context(options.certificate, options.tls_key);
  if (options.token.empty()) settings.published_token = token;
  return settings;
}

/// A page elsewhere may load the browser agent and open its channel, where only a ticket admits.
bool serves_any_origin(const http_route& route) {
  return route.access == http_guard::access::anybody &&
         (route.path.starts_with("/agent/") || route.path == "/api/v1/knowledge");
}

const http_route& admit_request(http_guard& guard, const std::vector<http_route>& routes,
                                const http_request& head) {
  const http_route* found = nullptr;
  std::string methods;
  std::string allow;
  for (const auto& route : routes) {
    const std::string_view path = route.path;
    if (path.ends_with('*') ? !head.path.starts_with(path.substr(0, path.size() - 1))
                            : head.path != path)
      continue;
    methods += ' ' + route.method;
    allow += (allow.empty() ? "" : ", ") + (route.method == "GET" ? "GET, HEAD" : route.method);
    if (route.method == (head.method == "HEAD" ? "GET" : head.method)) found = &route;
  }
  auto needed = found != nullptr ? found->access : http_guard::access::token;
  // A channel needs no token, since a ticket serves too; but a token that is shown must be right.
  if (found != nullptr && found->carries_channel && head.fields.contains("authorization"))
    needed = http_guard::access::worker;
  if (found != nullptr && serves_any_origin(*found)) {
    auto without_origin = head;
    without_origin.fields.erase("origin");
    guard.admit(without_origin, needed, transports::now());
  } else {
    guard.admit(head, needed, transports::now());
  }
  if (found != nullptr) return *found;
  if (methods.empty())
    throw http_error(404, "not_found", "nothing is served there; see /openapi.json");
  throw http_error(405, "wrong_method", "not by that method (accepted:" + methods + ')',
                   "Allow: " + allow + "\r\n");
}

http_error as_http_error(const std::exception& error) {
  if (const auto* known = dynamic_cast<const http_error*>(&error)) return *known;
  if (const auto* known = dynamic_cast<const job_error*>(&error)) return to_http_error(*known);
  if (dynamic_cast<const web_json::exception*>(&error) != nullptr)
    return {400, "invalid", std::strchr(error.what(), ' ') + 1};
  return {500, "failed", error.what()};
}

}  // namespace

web_server::web_server(const web_options& options)
    : token_(token_to_require(options)),
      has_made_token_(options.token.empty()),
      guard_(token_, static_cast<double>(options.requests_per_second), options.worker_token),
      server_(http_options(options, token_)) {
  if (options.worker_token == token_) {
    throw std::runtime_error(
        "--worker-token-file: the worker token must differ from the server's token");
  }
  const auto& address = options.address;
  url_ = (options.certificate.empty() ? "http://" : "https://") +
         address.substr(0, address.rfind(':') + 1) + std::to_string(server_.port());
  token_file_ =
      options.state_folder.empty() ? server_.token_file() : stored_token_file(options).string();
}

std::string web_server::token_notice(bool for_terminal) const {
  if (!has_made_token_) return {};
  const std::string link = for_terminal ? "\nopen " + url_ + "/#token=" + token_ : "";
  if (!token_file_.empty()) return link + "\nthe token is in " + token_file_;
  return link + "\nits token could not be stored in your home folder; choose one with --token-file";
}

void web_server::serve(std::vector<http_route> routes) {
  const auto dropped = [this](std::string_view reason) {
    if (reason == "too_many") count("too_many");  // an idle connection's timeout is no rejection
  };
  server_.serve({std::move(routes), std::bind_front(admit_request, std::ref(guard_)),
                 [this](const std::exception& error) { return reject(as_http_error(error)); },
                 dropped,
                 [] { return "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"; }});
}

http_response web_server::reject(const http_error& error) {
  count(error.reason);
  auto response = json_answer({{"error", error.reason}, {"message", error.what()}}, error.status);
  response.fields = error.fields;
  if (error.status == 401) response.fields = "WWW-Authenticate: Bearer\r\n";
  if (error.status == 429 || error.status == 503) response.fields = "Retry-After: 1\r\n";
  // The API has one status for all oversized heads, and one for all malformed ones.
  if (error.status == 414) response.status = 431;
  if (error.status == 505) response.status = 400;
  return response;
}

void web_server::count(const std::string& reason) {
  const std::scoped_lock lock(mutex_);
  ++refused_[reason];
}

std::map<std::string, std::uint64_t> web_server::refused_by_reason() const {
  const std::scoped_lock lock(mutex_);
  return refused_;
}

}  // namespace starling::deploy
