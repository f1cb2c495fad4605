#pragma once

#include <cstdint>
#include <optional>

#include "transports/http/message.hpp"

namespace starling::transports {

struct http_url {
  bool secure = false;
  std::string host;  ///< An IPv6 address has no brackets.
  std::uint16_t port = 0;
  std::string prefix{};  ///< Empty, or a path that does not end in a slash.

  /// HOST:PORT.
  [[nodiscard]] std::string address() const;
};

/// Reads [http[s]://]HOST[:PORT][/PREFIX]. Throws: std::runtime_error.
http_url parse_http_url(std::string_view text);

struct http_proxy {
  http_url url;
  std::string authorization{};  ///< The value of Proxy-Authorization, if it has a password.
};

/// Returns the value of an environment variable, or an empty text.
using variable_lookup = std::function<std::string(const char* name)>;

/// Returns the proxy for a URL, by http_proxy, https_proxy or HTTPS_PROXY. There is none for
/// loopback and for what no_proxy or NO_PROXY lists: *, names with their subdomains, addresses,
/// and networks such as 10.0.0.0/8.
///
/// Throws: std::runtime_error if the proxy is not [http://][USER:PASSWORD@]HOST[:PORT].
std::optional<http_proxy> proxy_for(const http_url& url, const variable_lookup& variable);

struct tls_context;

/// How a client reaches a server.
struct http_target {
  http_url url;
  std::optional<http_proxy> proxy{};
  std::shared_ptr<tls_context> tls{};  ///< Null for plain HTTP.
  /// A request without Authorization gets the token of this user's server; see `find_local_token`.
  bool finds_token = false;

  /// Where the TCP connection goes.
  [[nodiscard]] const http_url& first_hop() const { return proxy ? proxy->url : url; }
  /// Adds Host and the prefix. Plain HTTP goes to a proxy in absolute form (RFC 9112, 3.2.2).
  void direct(http_request& request) const;
  /// The CONNECT request to the proxy, and the error if its response is not 2xx.
  [[nodiscard]] http_request tunnel_request() const;
  [[nodiscard]] std::string tunnel_refusal(const http_response& response) const;
};

}  // namespace starling::transports
