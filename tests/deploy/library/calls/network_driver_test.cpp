#include "deploy/library/calls/network_driver.hpp"
#include "actors/core/spawn/owned_actor.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

using namespace starling;

namespace {

TEST_CASE("a network in one process passes payloads without a copy, and exceptions as errors") {
  network_options options;
  options.swarm.nodes = 2;
  network nodes(options, [](std::uint32_t node, const actors::payload& request) {
    if (node == 1) throw std::runtime_error("no data");
    return request;
  });
  const auto request = actors::payload::of(std::string("model"));
  const auto ask = [&](std::uint32_t node) {
    const auto id = nodes.send(node, request);
    auto reply = nodes.receive(network::timeout::max()).at(0);
    CHECK(reply.id == id);
    return reply;
  };
  CHECK(ask(0).content.bytes.data() == request.bytes.data());
  CHECK(ask(1).error == "no data");
  CHECK_THROWS_AS(nodes.send(2, request), std::invalid_argument);
  nodes.close();
  CHECK_THROWS_AS(nodes.send(0, request), std::runtime_error);
}

TEST_CASE("a request fails with the cause when an actor of the network has failed") {
  for (const auto kind : {actors::actor_kind::handler, actors::actor_kind::endpoint}) {
    network_options options;
    options.swarm.nodes = 1;
    network nodes(options, [](std::uint32_t, const actors::payload& request) { return request; });
    actors::plant_actor_fault(kind);
    nodes.send(0, {});
    CHECK(nodes.receive(network::timeout::max()).at(0).error.value_or("").find("a planted fault") !=
          std::string::npos);
  }
}

}  // namespace
