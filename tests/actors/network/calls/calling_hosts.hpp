#pragma once

#include "actors/network/calls/call_coordinator.hpp"
#include "actors/network/calls/call_server.hpp"
#include "tests/actors/network/calls/simulated_hosts.hpp"

namespace starling::actors::simulated {

/// A coordinator with node 0, and two hosts with nodes 1, 2 and 3.
struct calling_hosts : simulated_hosts {
  static endpoint_options options(std::size_t here) { return hosts_with({1, 2, 1}, here); }

  calling_hosts() : simulated_hosts(3) {
    start<call_coordinator>(options(0));
    for (const std::size_t host : {1U, 2U}) start_server(host);
  }
  void start_server(std::size_t host) {
    start<call_server>(options(host));
    connect(0, host);
    deliver();
  }
  void send(std::size_t from, messages::call_kind kind, std::uint64_t id, std::uint32_t node,
            std::string text = {}) {
    step(from, local_message(kind, id, node, std::move(text)));
    deliver();
  }
  void request(std::uint64_t id, std::uint32_t node) {
    send(0, messages::call_kind::request, id, node, "a long request");
  }
  void reply(std::size_t from, std::uint64_t id, std::uint32_t node) {
    send(from, messages::call_kind::reply, id, node, "reply");
  }
  /// What the program has got: "1 reply; 2 host b is lost; ".
  std::string replies() {
    std::string all;
    for (const auto& one : seen(0).replies) {
      all += std::to_string(one.id) + " " + std::string(one.content.text()) + "; ";
    }
    return all;
  }
};

}  // namespace starling::actors::simulated
