#include "transports/http/url.hpp"

#include <utility>  // before Asio, which uses std::exchange without it

#include <boost/asio/ip/address.hpp>

#include <algorithm>
#include <charconv>
#include <vector>

#include "messages/text/base64.hpp"
#include "messages/text/printable.hpp"
#include "transports/channel/endpoint.hpp"
#include "transports/http/guard.hpp"

namespace starling::transports {

namespace {

/// What curl assumes of a proxy without a port.
constexpr std::uint16_t default_proxy_port = 1080;

std::string in_lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

std::optional<http_url> read_url(std::string_view text, std::uint16_t plain_port) {
  http_url url{};
  if (const auto end = text.find("://"); end != text.npos) {
    const auto scheme = in_lower_case(text.substr(0, end));
    if (scheme != "http" && scheme != "https") return std::nullopt;
    url.secure = scheme == "https";
    text.remove_prefix(end + 3);
  }
  const auto is_allowed = [](char c) { return c > ' ' && c <= '~' && c != '?' && c != '#'; };
  if (!std::ranges::all_of(text, is_allowed)) return std::nullopt;
  std::string address(text.substr(0, text.find('/')));
  url.prefix = text.substr(address.size());
  while (url.prefix.ends_with('/')) url.prefix.pop_back();
  if (address.ends_with(']') || address.find(':') == address.npos)
    address += ':' + std::to_string(url.secure ? 443 : plain_port);
  const auto at = parse_endpoint("tcp://" + address);
  if (!at || at->kind != channel_kind::tcp) return std::nullopt;
  url.host = at->host;
  url.port = at->port;
  return url;
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const char* digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

std::string basic_credentials(std::string_view user_and_password) {
  auto plain = percent_decoded(user_and_password);
  if (user_and_password.find(':') == std::string_view::npos) plain += ':';
  return "Basic " + messages::encode_base64(messages::text_bytes(plain));
}

http_proxy read_proxy(const std::string& name, std::string text) {
  std::string authorization;
  if (const auto at = text.rfind('@'); at != text.npos) {
    const auto scheme_end = text.substr(0, at).find("://");
    const auto first = scheme_end == text.npos ? 0 : scheme_end + 3;
    authorization = basic_credentials(text.substr(first, at - first));
    text.erase(first, at + 1 - first);  // an error must not show the password
  }
  const auto url = read_url(text, default_proxy_port);
  if (url && !url->secure && url->prefix.empty()) return {*url, authorization};
  throw std::runtime_error(name + ": '" + messages::printable(text) +
                           "' is not http://[USER:PASSWORD@]HOST:PORT; to connect directly, add "
                           "the server to no_proxy");
}

/// The bytes of an IP address; none for a name.
std::vector<unsigned char> address_bytes(const std::string& text) {
  boost::system::error_code is_name;
  const auto address = boost::asio::ip::make_address(text, is_name);
  if (is_name) return {};
  const auto copy = [](const auto& bytes) { return std::vector(bytes.begin(), bytes.end()); };
  return address.is_v4() ? copy(address.to_v4().to_bytes()) : copy(address.to_v6().to_bytes());
}

bool is_in_network(const std::vector<unsigned char>& address, const std::string& network) {
  const auto slash = network.find('/');
  auto base_text = network.substr(0, slash);
  std::erase_if(base_text, [](char c) { return c == '[' || c == ']'; });
  const auto base = address_bytes(base_text);
  std::size_t bits = 8 * address.size();
  if (slash != network.npos) {
    const char* end = network.data() + network.size();
    const auto read = std::from_chars(network.data() + slash + 1, end, bits);
    if (read.ec != std::errc{} || read.ptr != end) return false;
  }
  if (base.size() != address.size() || bits > 8 * address.size()) return false;
  for (std::size_t bit = 0; bit < bits; ++bit) {
    if (((address[bit / 8] ^ base[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

bool matches_no_proxy(std::string host, std::string entry) {
  if (entry == "*") return true;
  if (const auto address = address_bytes(host); !address.empty())
    return is_in_network(address, entry);
  if (host.ends_with('.')) host.pop_back();
  if (entry.ends_with('.')) entry.pop_back();
  if (entry.starts_with("*.")) entry.erase(0, 1);
  if (entry.starts_with('.')) entry.erase(0, 1);
  return !entry.empty() && (host == entry || host.ends_with('.' + entry));
}

bool bypasses_proxy(const http_url& url, const std::string& no_proxy) {
  // The unspecified addresses lead to this machine, too, and a server prints them in its URL.
  if (names_loopback(in_lower_case(url.address())) || url.host == "0.0.0.0" || url.host == "::")
    return true;
  const auto port = ':' + std::to_string(url.port);
  for (std::size_t first = 0; first < no_proxy.size();) {
    const auto end = std::min(no_proxy.find_first_of(", ", first), no_proxy.size());
    auto entry = in_lower_case(no_proxy.substr(first, end - first));
    if (entry.ends_with(port) && address_bytes(entry).empty())
      entry.resize(entry.size() - port.size());
    if (matches_no_proxy(in_lower_case(url.host), entry)) return true;
    first = end + 1;
  }
  return false;
}

}  // namespace

std::string http_url::address() const {
  return (host.find(':') == host.npos ? host : '[' + host + ']') + ':' + std::to_string(port);
}

http_url parse_http_url(std::string_view text) {
  if (auto url = read_url(text, 80)) return *std::move(url);
  throw std::runtime_error(
      "'" + messages::printable(text) +
      "' is not http://HOST:PORT or https://HOST:PORT, with or without a path");
}

std::optional<http_proxy> proxy_for(const http_url& url, const variable_lookup& variable) {
  // Like curl, it ignores HTTP_PROXY, which a CGI program takes from a request.
  const char* name = url.secure ? "https_proxy" : "http_proxy";
  if (url.secure && variable(name).empty()) name = "HTTPS_PROXY";
  const auto proxy = variable(name);
  const auto no_proxy = variable(variable("no_proxy").empty() ? "NO_PROXY" : "no_proxy");
  if (proxy.empty() || bypasses_proxy(url, no_proxy)) return std::nullopt;
  return read_proxy(name, proxy);
}

void http_target::direct(http_request& request) const {
  request.fields["host"] = url.address();
  request.path.insert(0, url.prefix);
  if (!proxy || url.secure) return;
  request.path.insert(0, "http://" + url.address());
  if (!proxy->authorization.empty()) request.fields["proxy-authorization"] = proxy->authorization;
}

http_request http_target::tunnel_request() const {
  http_request request{"CONNECT", url.address(), {{"host", url.address()}}};
  if (!proxy->authorization.empty()) request.fields["proxy-authorization"] = proxy->authorization;
  return request;
}

std::string http_target::tunnel_refusal(const http_response& response) const {
  return "the proxy " + proxy->url.address() + " refuses a tunnel to " + url.address() + ": " +
         messages::printable(response.status_line);
}

}  // namespace starling::transports
