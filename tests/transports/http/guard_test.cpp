#include "transports/http/guard.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;
using namespace std::chrono_literals;

TEST_CASE("a rate has a burst of a second, and strangers do not use up that of a token") {
  http_guard guard("secret", 2);
  http_session visit{"here"};
  const auto status = [&](const char* shown, std::chrono::milliseconds at) {
    try {
      guard.admit({"GET", "/", {{"authorization", shown}}, "", "", &visit},
                  http_guard::access::token, starling::messages::time_point(at));
      return 200;
    } catch (const http_error& why) {
      return why.status;
    }
  };
  for (const int expected : {401, 401, 429}) CHECK(status("Bearer secreT", 1s) == expected);
  for (const int expected : {200, 200, 429}) CHECK(status("Bearer secret", 1s) == expected);
  for (const int expected : {200, 429}) CHECK(status("Bearer secret", 1500ms) == expected);
}

TEST_CASE("a name that only begins as loopback does is another's") {
  for (const char* own : {"localhost", "127.0.0.1:80", "[::1]", "[::1]:80"})
    CHECK(names_loopback(own));
  for (const char* other : {"", "127.0.0.1.example:80", "localhost.example", "[::]:80"})
    CHECK_FALSE(names_loopback(other));
}

TEST_CASE("the scheme of a token is case-insensitive, and the token is not") {
  http_guard guard("secret", 100);
  http_session session{"here"};
  const auto admit = [&](const char* credentials) {
    guard.admit({"GET", "/", {{"authorization", credentials}}, "", "", &session},
                http_guard::access::token, {});
  };
  for (const char* right : {"bearer secret", "BEARER  secret"}) CHECK_NOTHROW(admit(right));
  for (const char* wrong :
       {"", "Bearer", "Bearer ", "Bearersecret", "Bearer SECRET", "Bearer secret ", "Basic secret"})
    CHECK_THROWS_AS(admit(wrong), http_error);
}

TEST_CASE("the worker token opens only the routes of workers, and a handler sees which was shown") {
  using enum http_guard::access;
  http_guard guard("secret", 100, "labour");
  http_session session{"here"};
  const auto admit = [&](const char* credentials, http_guard::access needed) -> std::string {
    try {
      guard.admit({"GET", "/", {{"authorization", credentials}}, "", "", &session}, needed, {});
      return "";
    } catch (const http_error& error) {
      return std::to_string(error.status) + ' ' + error.reason;
    }
  };
  CHECK(admit("Bearer labour", token) == "403 worker_token");
  CHECK(admit("Bearer labour", worker).empty());
  CHECK(session.credential == http_credential::worker_token);
  CHECK(admit("Bearer secret", worker).empty());
  CHECK(session.credential == http_credential::token);
  CHECK(admit("Bearer other", worker) == "401 no_token");
  CHECK(admit("", anybody).empty());
  CHECK(session.credential == http_credential::none);
}

TEST_CASE("a guard without a token admits nobody") {
  http_guard guard("", 100);
  http_session session{"here"};
  for (const char* shown : {"", "Bearer", "Bearer ", "Bearer x"}) {
    const http_request head{"GET", "/", {{"host", "localhost"}, {"authorization", shown}},
                            "",    "",  &session};
    CHECK_THROWS_AS(guard.admit(head, http_guard::access::token, {}), http_error);
  }
}
