#pragma once

#include <array>
#include <future>

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/library/training.hpp"
#include "messages/security/keys.hpp"
#include "tests/support/scratch_folder.hpp"

namespace support {

using namespace starling;

/// Two loopback addresses that were free a moment ago.
inline std::array<std::string, 2> free_addresses() {
  const std::array sockets{::socket(AF_INET, SOCK_STREAM, 0), ::socket(AF_INET, SOCK_STREAM, 0)};
  std::array<std::string, 2> addresses;
  for (std::size_t i = 0; i < sockets.size(); ++i) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    REQUIRE(::bind(sockets[i], reinterpret_cast<sockaddr*>(&at), size) == 0);
    REQUIRE(::getsockname(sockets[i], reinterpret_cast<sockaddr*>(&at), &size) == 0);
    addresses[i] = "127.0.0.1:" + std::to_string(ntohs(at.sin_port));
  }
  for (const int one : sockets) ::close(one);
  return addresses;
}

/// The second has three nodes.
inline std::array<run_result, 2> run_on_two_hosts(swarm_options o, const actors::plug_ins& own) {
  const scratch_folder folder;
  for (const auto& address : free_addresses()) {
    const bool first = o.hosts.list.empty();
    const auto seeds = deploy::fresh_seeds();
    const messages::identity self(seeds.signing, seeds.agreement);
    o.hosts.list.push_back({.name = first ? "a" : "b",
                            .address = address,
                            .nodes = first ? o.nodes - 3 : 3,
                            .peer = messages::to_hex(self.id().bytes())});
    REQUIRE(deploy::write_key_files(folder.path() / o.hosts.list.back().name, seeds, false) == "");
  }
  o.rounds.deadline = std::chrono::minutes(1);  // a loaded machine must not cut a round short
  const auto start = [&](const std::string& name) {
    return std::async(std::launch::async, [&, name] {
      return training(o, own, {})
          .as_host(name, {.key = (folder.path() / name).string()})
          .threads(1)
          .on_news([](const run_news&) {})
          .run();
    });
  };
  auto a = start("a");
  auto b = start("b");
  return {a.get(), b.get()};
}

}  // namespace support
