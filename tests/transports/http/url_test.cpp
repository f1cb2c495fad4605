#include "transports/http/url.hpp"

#include <doctest/doctest.h>

#include "transports/http/wire_format.hpp"

using namespace starling::transports;

namespace {

using variables = std::map<std::string, std::string>;

std::optional<http_proxy> proxy_with(const char* url, variables set) {
  return proxy_for(parse_http_url(url), [&](const char* name) { return set[name]; });
}

bool is_direct(const char* url, const char* no_proxy) {
  return !proxy_with(url, {{"http_proxy", "proxy.test:3128"}, {"no_proxy", no_proxy}});
}

}  // namespace

TEST_CASE("a URL has a scheme, a port and a prefix, or their defaults") {
  const auto full = parse_http_url("HTTPS://[::1]:8443/a/b/");
  CHECK(full.secure);
  CHECK(full.host == "::1");
  CHECK(full.address() == "[::1]:8443");
  CHECK(full.prefix == "/a/b");
  CHECK(parse_http_url("https://a.test/").address() == "a.test:443");
  CHECK(parse_http_url("https://a.test/").prefix.empty());
  CHECK(parse_http_url("a.test/x:1").address() == "a.test:80");
  CHECK_FALSE(parse_http_url("a.test:443").secure);
}

TEST_CASE("a URL that cannot be used is rejected with what is accepted") {
  for (const char* wrong :
       {"", "http://", "ws://a:1", "http://a:x", "http://a:65536", "http://a b", "http://a/p?q",
        "http://a/p#f", "http://u@a", "http://a/\r\nX: y", "http://::1", "a:1,b:2"}) {
    CAPTURE(wrong);
    CHECK_THROWS_WITH(parse_http_url(wrong), doctest::Contains("is not http://HOST:PORT"));
  }
}

TEST_CASE("each scheme has its own proxy variable") {
  const variables all{{"http_proxy", "http://plain:1"}, {"HTTPS_PROXY", "upper"}};
  CHECK(proxy_with("http://a.test", all)->url.address() == "plain:1");
  CHECK(proxy_with("https://a.test", all)->url.address() == "upper:1080");
  CHECK(proxy_with("https://a.test", {{"https_proxy", "l:2/"}, {"HTTPS_PROXY", "u"}})->url.port ==
        2);
  CHECK_FALSE(proxy_with("https://a.test", {{"http_proxy", "plain:1"}}));
  CHECK_FALSE(proxy_with("http://a.test", {{"HTTP_PROXY", "plain:1"}}));
  CHECK_FALSE(proxy_with("http://a.test", {{"http_proxy", "plain:1"}, {"NO_PROXY", "a.test"}}));
}

TEST_CASE("loopback and what no_proxy lists are reached directly") {
  for (const char* own : {"http://LocalHost:1", "http://127.0.0.2", "http://[::1]", "0.0.0.0:1"})
    CHECK(is_direct(own, ""));
  for (const char* listed : {"*", "b.test", "x, .B.test", "*.b.test", "a.b.test.", "b.test:80"})
    CHECK(is_direct("http://a.b.test", listed));
  for (const char* other : {"", ",", ".", "a.b", "est", "xa.b.test", "b.test:81", "10.0.0.0/8"})
    CHECK_FALSE(is_direct("http://a.b.test", other));
  for (const char* listed : {"192.0.2.9", "192.0.2.8/31", "0.0.0.0/0"})
    CHECK(is_direct("http://192.0.2.9", listed));
  for (const char* other : {"2.9", "192.0.2.10/31", "192.0.2.9/33", "192.0.2.9/", "::/0"})
    CHECK_FALSE(is_direct("http://192.0.2.9", other));
  for (const char* listed : {"2001:db8::80", "[2001:db8::80]", "2001:db8::/32"})
    CHECK(is_direct("http://[2001:db8::80]", listed));
}

TEST_CASE("a proxy's password becomes Basic credentials, and no error shows it") {
  // The example of RFC 7617, 2.
  CHECK(proxy_with("http://a.test", {{"http_proxy", "http://Aladdin:open%20sesame@p:1"}})
            ->authorization == "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
  CHECK_THROWS_WITH(proxy_with("http://a.test", {{"http_proxy", "socks5://u:secret@p:1"}}),
                    doctest::Contains("http_proxy: 'socks5://p:1' is not http://"));
}

TEST_CASE("plain requests go to a proxy in absolute form, and the server never sees its password") {
  const http_proxy proxy{parse_http_url("p:1"), "Basic x"};
  const auto head_for = [&](const char* url) {
    http_request request{"GET", "/jobs", {}, "", "n=1"};
    http_target{parse_http_url(url), proxy}.direct(request);
    return serialize_head(request);
  };
  CHECK(head_for("http://a.test/s") ==
        "GET http://a.test:80/s/jobs?n=1 HTTP/1.1\r\nhost: a.test:80\r\n"
        "proxy-authorization: Basic x\r\nContent-Length: 0\r\n\r\n");
  CHECK(head_for("https://a.test/s") ==
        "GET /s/jobs?n=1 HTTP/1.1\r\nhost: a.test:443\r\nContent-Length: 0\r\n\r\n");
  CHECK(serialize_head(http_target{parse_http_url("https://a.test"), proxy}.tunnel_request()) ==
        "CONNECT a.test:443 HTTP/1.1\r\nhost: a.test:443\r\nproxy-authorization: Basic x\r\n\r\n");
}
