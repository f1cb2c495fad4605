#include "transports/http/wire_format.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;

namespace {

http_request head_of(std::string bytes) {
  return http_request_parser(100).read_head(bytes).value();
}

/// The status with which a request is rejected when it arrives in these pieces; 0 if it is not.
int rejection_of(const std::vector<std::string>& pieces) try {
  http_request_parser parser(100);
  std::string bytes;
  for (const auto& piece : pieces) parser.read_body(bytes += piece);
  return 0;
} catch (const http_error& error) {
  return error.status;
}

}  // namespace

TEST_CASE("a request is read byte by byte, and the next one is left unread") {
  const std::string text =
      "POST /a?b=c HTTP/1.1\r\nHOST: h\r\nTransfer-Encoding: chunked\r\n\r\n"
      "2\r\nab\r\n1\r\nc\r\n0\r\n\r\nGET";
  http_request_parser parser(100);
  std::string bytes;
  std::optional<http_request> head;
  std::optional<std::string> body;
  for (const char c : text) {
    bytes += c;
    if (!head) head = parser.read_head(bytes);
    if (head && !body) body = parser.read_body(bytes);
    if (head && !body) CHECK(parser.body_bytes() <= 3);
  }
  CHECK(body == "abc");
  CHECK(bytes == "GET");
  REQUIRE(head);
  CHECK(head->path == "/a");
  CHECK(head->query == "b=c");
  CHECK(head->field("host") == "h");
  CHECK(head->chunked);
  CHECK(head->keep_alive);
}

TEST_CASE("a target in absolute form gives the path, and its authority replaces Host") {
  const auto full = head_of("GET http://a:1/b?c HTTP/1.1\r\nHost: other\r\n\r\n");
  CHECK(full.field("host") == "a:1");
  CHECK(full.path == "/b");
  CHECK(full.query == "c");
  CHECK(head_of("GET http://a HTTP/1.0\r\n\r\n").path == "/");
  CHECK(head_of("GET http://a?b HTTP/1.0\r\n\r\n").query == "b");
  CHECK(head_of("GET /http://a/b HTTP/1.0\r\n\r\n").path == "/http://a/b");
}

TEST_CASE("Expect is case-insensitive, and HTTP/1.0 needs no Host and keeps no connection") {
  const auto modern = head_of("PUT / HTTP/1.1\r\nExpect: 100-Continue\r\n\r\n");
  CHECK(modern.expects_continue);
  CHECK_FALSE(modern.has_valid_host);
  const auto old =
      head_of("PUT / HTTP/1.0\r\nExpect: 100-continue\r\nConnection: keep-alive\r\n\r\n");
  CHECK_FALSE(old.expects_continue);
  CHECK_FALSE(old.keep_alive);
  CHECK(old.has_valid_host);
}

TEST_CASE("each part of a request has a limit, however it is cut into pieces") {
  const std::string line = "GET / HTTP/1.1\r\n", filler(9000, 'x');
  const auto chunked = line + "Transfer-Encoding: chunked\r\n\r\n";
  CHECK(rejection_of({"GET /" + filler}) == 414);
  CHECK(rejection_of({line + "A: " + filler}) == 431);
  std::vector<std::string> slow(1000, ": " + std::string(100, 'x') + "\r\nA");
  slow[0] = line + 'A';
  CHECK(rejection_of(slow) == 431);
  CHECK(rejection_of({line + "Content-Length: 100\r\n\r\n"}) == 0);
  CHECK(rejection_of({line + "Content-Length: 101\r\n\r\n"}) == 413);
  CHECK(rejection_of({chunked + "65\r\n"}) == 413);
  CHECK(rejection_of({chunked + "1;" + std::string(300'000, 'x')}) == 431);
  CHECK(rejection_of({"PRI * HTTP/2.0\r\n\r\n"}) == 505);
  CHECK(rejection_of({line + "no field\r\n\r\n"}) == 400);
}

TEST_CASE("a response ends at its length, or with the connection if it has none") {
  std::string bytes = serialize_head(http_response{404, "abc"}) + "ab";
  http_response_parser parser(100);
  CHECK_FALSE(parser.read(bytes, true));
  const auto response = parser.read(bytes += 'c', false).value();
  CHECK(response.body == "abc");
  CHECK(response.status_line == "HTTP/1.1 404 Not Found");
  http_response_parser unbounded(100);
  CHECK_FALSE(unbounded.read(bytes = "HTTP/1.0 200 OK\r\n\r\nabc", false));
  CHECK(unbounded.read(bytes, true).value().body == "abc");
  CHECK(serialize_head(http_response{204}) == "HTTP/1.1 204 No Content\r\n\r\n");
}
