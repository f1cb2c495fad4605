#include "actors/network/peer/interface/peer_options.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

TEST_CASE("each invalid peer option is named") {
  const auto problem = [](auto change) {
    auto options = options_of(1);
    change(options);
    return check_options(options);
  };
  CHECK(problem([](auto&) {}).empty());
  CHECK(problem([](auto& o) { o.identity = nullptr; }) == "a peer needs an identity");
  CHECK(problem([](auto& o) { o.entropy = {}; }).ends_with("entropy"));
  CHECK(problem([](auto& o) { o.network = ""; }).starts_with("network"));
  CHECK(problem([](auto& o) { o.allowed[id_of(2)] = ""; }).starts_with("a role"));
  CHECK(problem([](auto& o) { o.sessions_max = 0; }).starts_with("sessions_max"));
  CHECK(problem([](auto& o) { o.handshakes_max = 0; }).starts_with("handshakes_max"));
  CHECK(problem([](auto& o) { o.silence_max = 99ms; }).starts_with("silence_max"));
  CHECK(problem([](auto& o) { o.handshake_timeout = 25h; }).starts_with("handshake_timeout"));
  CHECK(problem([](auto& o) { o.content_stall_timeout = 0s; }).starts_with("content_stall"));
  CHECK(problem([](auto& o) { o.content_item_max = {1U << 31U}; }).starts_with("content_item_max"));
}
