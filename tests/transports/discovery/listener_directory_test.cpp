#include "transports/discovery/listener_directory.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;
using namespace std::chrono_literals;

namespace {

constexpr starling::messages::time_point start{};
constexpr const char* sender = "192.0.2.1";

std::vector<std::byte> announced(std::uint16_t port, std::chrono::seconds lifetime) {
  const endpoint address{channel_kind::udp, sender, port};
  return encode_announcement({"farm", address, lifetime});
}

}  // namespace

TEST_CASE("a listener is found once and expires a lifetime after its last announcement") {
  listener_directory directory("farm", 8);
  CHECK(directory.receive(announced(1, 10s), sender, start).found.at(0).port == 1);
  CHECK(directory.receive(announced(2, 12s), sender, start).found.at(0).port == 2);
  CHECK(directory.receive(announced(1, 10s), sender, start + 5s).found.empty());
  CHECK(directory.next_deadline() == start + 12s);
  CHECK(directory.expire(start + 11s).lost.empty());
  CHECK(directory.expire(start + 12s).lost.at(0).port == 2);
  CHECK(directory.expire(start + 15s).lost.at(0).port == 1);
  CHECK_FALSE(directory.next_deadline());
}

TEST_CASE("a full directory renews its listeners and rejects others until one withdraws") {
  listener_directory directory("farm", 1);
  directory.receive(announced(1, 10s), sender, start);
  CHECK(directory.receive(announced(2, 10s), sender, start).rejected);
  CHECK_FALSE(directory.receive(announced(1, 10s), sender, start).rejected);
  CHECK(directory.receive(announced(2, 0s), sender, start).lost.empty());
  CHECK(directory.receive(announced(1, 0s), sender, start).lost.size() == 1);
  CHECK(directory.receive(announced(2, 10s), sender, start).found.size() == 1);
}

TEST_CASE("a directory ignores other services and rejects malformed datagrams") {
  listener_directory directory("factory", 8);
  CHECK_FALSE(directory.receive(announced(1, 10s), sender, start).rejected);
  CHECK(directory.receive({}, sender, start).rejected);
  CHECK_FALSE(directory.next_deadline());
}
