#include "actors/metrics/metrics_site.hpp"

#include <doctest/doctest.h>
#include <zlib.h>

#include <string>

#include "transports/http/wire_format.hpp"

using namespace starling::actors;
using namespace starling::transports;

namespace {

http_response asked(const std::string& method, const std::string& target,
                    const std::string& accepted = {}) {
  auto bytes =
      method + ' ' + target + " HTTP/1.1\r\nHost: h\r\nAccept-Encoding: " + accepted + "\r\n\r\n";
  return metrics_site(http_request_parser(0).read_head(bytes).value(),
                      [] { return std::string("rounds 7\n"); });
}

std::string unpacked(const std::string& bytes) {
  z_stream reader{};
  REQUIRE(inflateInit2(&reader, 15 + 16) == Z_OK);
  std::string out(1000, '\0');
  std::string in = bytes;
  reader.next_in = reinterpret_cast<Bytef*>(in.data());
  reader.avail_in = static_cast<uInt>(in.size());
  reader.next_out = reinterpret_cast<Bytef*>(out.data());
  reader.avail_out = static_cast<uInt>(out.size());
  CHECK(inflate(&reader, Z_FINISH) == Z_STREAM_END);
  out.resize(reader.total_out);
  inflateEnd(&reader);
  return out;
}

}  // namespace

TEST_CASE("the metrics are at /metrics, however a client writes that") {
  for (const char* target : {"/metrics", "/metrics/", "/metrics?name=rounds", "/metrics#end",
                             "http://127.0.0.1:9464/metrics"}) {
    CAPTURE(target);
    const auto answer = asked("GET", target);
    CHECK(answer.status == 200);
    CHECK(answer.body == "rounds 7\n");
    CHECK(answer.type == "text/plain; version=0.0.4; charset=utf-8");
  }
}

TEST_CASE("a browser finds links at the root, and a probe a line") {
  for (const char* target : {"/", "/?", "http://127.0.0.1:9464"}) {
    const auto home = asked("GET", target);
    CHECK(home.status == 200);
    CHECK(home.type.starts_with("text/html"));
    CHECK(home.body.find("href=\"/metrics\"") != std::string::npos);
  }
  CHECK(asked("GET", "/healthz").body == "ok\n");
}

TEST_CASE("what is not there is 404, and the line says where to look") {
  for (const char* target : {"/favicon.ico", "/metric", "metrics", "*", "/%6d", "http:/"}) {
    CAPTURE(target);
    const auto answer = asked("GET", target);
    CHECK(answer.status == 404);
    CHECK(answer.body.find("/metrics") != std::string::npos);
  }
}

TEST_CASE("a method that changes something is refused with those that are allowed") {
  for (const char* method : {"POST", "PUT", "DELETE", "CONNECT", "TRACE", "BREW", "get"}) {
    CAPTURE(method);
    const auto bytes = serialize_head(asked(method, "/metrics"));
    CHECK(bytes.starts_with("HTTP/1.1 405 Method Not Allowed\r\n"));
    CHECK(bytes.find("\r\nAllow: GET, HEAD, OPTIONS\r\n") != std::string::npos);
  }
  CHECK(serialize_head(asked("OPTIONS", "*")) ==
        "HTTP/1.1 204 No Content\r\nAllow: GET, HEAD, OPTIONS\r\n\r\n");
}

TEST_CASE("HEAD has the fields of GET") {
  const auto get = serialize_head(asked("GET", "/metrics"));
  CHECK(get.find("\r\nContent-Length: 9\r\n") != std::string::npos);
  CHECK(serialize_head(asked("HEAD", "/metrics")) == get);
}

TEST_CASE("content is packed for those alone who take it so") {
  for (const char* accepted : {"gzip", "deflate, gzip;q=0.5", "gzip;q=1.0, *;q=0"}) {
    CAPTURE(accepted);
    const auto answer = asked("GET", "/metrics", accepted);
    CHECK(answer.fields.find("Content-Encoding: gzip\r\n") != std::string_view::npos);
    CHECK(unpacked(answer.body) == "rounds 7\n");
  }
  for (const char* accepted : {"", "identity", "gzip;q=0", "gzip;q=0.0, br"}) {
    CAPTURE(accepted);
    CHECK(asked("GET", "/metrics", accepted).body == "rounds 7\n");
  }
}

TEST_CASE("HTTP/1.1 without a Host is a bad request") {
  const http_request nameless{.method = "GET", .path = "/", .has_valid_host = false};
  CHECK(metrics_site(nameless, [] { return std::string(); }).status == 400);
}

TEST_CASE("a token guards the metrics, in the header or the query, and nothing else") {
  const auto status = [](const std::string& target, const std::string& credentials = {}) {
    auto bytes =
        "GET " + target + " HTTP/1.1\r\nHost: h\r\nAuthorization: " + credentials + "\r\n\r\n";
    return metrics_site(
               http_request_parser(0).read_head(bytes).value(), [] { return std::string(); }, true,
               {}, "secret")
        .status;
  };
  for (const char* target : {"/metrics", "/metrics/", "/metrics?token=", "/metrics?token=secreT"})
    CHECK(status(target) == 401);
  for (const char* target : {"/metrics?token=secret", "/healthz", "/readyz"})
    CHECK(status(target) == 200);
  CHECK(status("/metrics", "Bearer secret") == 200);
  CHECK(status("/metrics", "Bearer other") == 401);
}
