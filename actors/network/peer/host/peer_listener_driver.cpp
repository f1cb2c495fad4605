#include "actors/network/peer/host/peer_listener_driver.hpp"

#include "transports/http/tls_driver.hpp"

namespace starling::actors {

namespace {

transports::http_server::options listener_options(const std::string& address,
                                                  const peer_listen_options& options) {
  constexpr std::size_t unopened_connections_max = 256;
  if (options.certificate.empty() != options.tls_key.empty())
    throw std::invalid_argument("TLS needs both certificate and tls_key");
  transports::http_server::options settings{address, unopened_connections_max};
  if (!options.certificate.empty())
    settings.tls = transports::https_server_context(options.certificate, options.tls_key);
  return settings;
}

const transports::http_route& find_channel_route(const std::vector<transports::http_route>& routes,
                                                 const transports::http_request& head) {
  for (const auto& route : routes) {
    const std::string_view path = route.path;
    const bool matches = path.ends_with('*')
                             ? head.path.starts_with(path.substr(0, path.size() - 1))
                             : head.path == path;
    if (matches && route.method == head.method) return route;
  }
  throw transports::http_error(404, "not_found",
                               "this Starling peer serves only " + routes.front().path);
}

transports::http_response error_as_text(const std::exception& error) {
  const auto* known = dynamic_cast<const transports::http_error*>(&error);
  return {known != nullptr ? known->status : 500, std::string(error.what()) + '\n',
          "text/plain; charset=utf-8", known != nullptr ? known->fields : ""};
}

}  // namespace

peer_listener::peer_listener(const std::string& address, const peer_listen_options& options,
                             transports::http_accept_callback accept, const char* path)
    : server_(listener_options(address, options)),
      url_((options.certificate.empty() ? "http://" : "https://") +
           address.substr(0, address.rfind(':') + 1) + std::to_string(server_.port())) {
  server_.serve(
      {transports::channel_routes(
           std::move(accept), {.path = path, .access = transports::http_guard::access::anybody}),
       find_channel_route, error_as_text, [](std::string_view /*reason*/) {},
       [] { return "Cache-Control: no-store\r\n"; }});
}

}  // namespace starling::actors
