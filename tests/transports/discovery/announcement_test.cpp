#include "transports/discovery/announcement.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;
using namespace std::chrono_literals;

TEST_CASE("an announcement is decoded up to its limits, and rejected beyond them") {
  const auto address = parse_endpoint("udp://192.0.2.1:7").value();
  const announcement largest{std::string(64, 's'), address, 24h};
  auto bytes = encode_announcement(largest);
  CHECK(decode_announcement(bytes) == largest);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    CHECK_FALSE(decode_announcement(std::span(bytes).first(size)));
  }
  bytes[0] = std::byte{0xa2};
  CHECK_FALSE(decode_announcement(bytes));
  CHECK_FALSE(decode_announcement(encode_announcement({"", address, 1s})));
  CHECK_FALSE(decode_announcement(encode_announcement({std::string(65, 's'), address, 1s})));
  CHECK_FALSE(decode_announcement(encode_announcement({"s", address, 24h + 1ms})));
}

TEST_CASE("an address from another machine loses its local routes and its wildcard") {
  const auto announced = parse_endpoint("shm:///a,tcp://127.0.0.1:1,udp://0.0.0.0:2").value();
  const auto remote = reachable_address(announced, "192.0.2.1").value();
  CHECK(to_string(remote) == "udp://192.0.2.1:2");
  CHECK(remote.kind == channel_kind::multi);  // The listener still expects the failover protocol.
  CHECK(to_string(reachable_address(announced, "127.0.0.1").value()) ==
        "shm:///a,tcp://127.0.0.1:1,udp://127.0.0.1:2");
  CHECK_FALSE(reachable_address(parse_endpoint("shm:///a,udp://[::1]:1").value(), "192.0.2.1"));
}
