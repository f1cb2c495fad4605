#include <cstdint>
#include <span>
#include <vector>

#include "actors/network/calls/call_coordinator.hpp"
#include "actors/network/calls/call_server.hpp"
#include "actors/network/calls/start_exchange.hpp"
#include "messages/codec/decode.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;
using namespace starling::actors;

namespace {

using frame_list = std::vector<messages::call_frame>;

/// Three hosts with one node each. The session of the endpoint is 1.
endpoint_options three_hosts(std::size_t here) {
  endpoint_options options{{}, here};
  options.hosts.list = {{"a", ""}, {"b", ""}, {"c", ""}};
  return options;
}

call_effects feed(call_endpoint& endpoint, std::size_t from, const messages::call_frame& frame) {
  return endpoint.step(call_event::frame{from, frame}, {});
}

void meet(call_endpoint& endpoint, std::size_t host) {
  static_cast<void>(endpoint.step(call_event::announced{host}, {}));
  feed(endpoint, host, {.session = 2, .peer_session = 1});
}

/// Host b answers at most once, and only for its own node.
void to_coordinator(const frame_list& frames) {
  call_coordinator coordinator(three_hosts(0));
  for (const std::size_t host : {1U, 2U}) meet(coordinator, host);
  for (const std::uint32_t node : {0U, 1U, 2U}) {
    const call_event::local request{{messages::call_kind::request, node, node}};
    require(coordinator.step(request, {}).replies.empty());
  }
  std::size_t replies = 0;
  for (const auto& frame : frames) {
    const auto effects = feed(coordinator, 1, frame);
    require(effects.requests.empty() && !effects.ended);
    for (const auto& reply : effects.replies) require(reply.node == 1 && ++replies == 1);
  }
}

/// The node of host b runs one request at a time, and only the coordinator's.
void to_server(const frame_list& frames, std::size_t from) {
  call_server server(three_hosts(1));
  meet(server, from);
  std::size_t requests = 0;
  for (const auto& frame : frames) {
    const auto effects = feed(server, from, frame);
    require(from == 0 || !effects.ended);
    for (const auto& one : effects.requests) require(from == 0 && one.node == 1 && ++requests == 1);
  }
}

/// Host c never makes host b take other parameters than its own.
void to_start_exchange(const frame_list& frames) {
  start_exchange exchange(three_hosts(1), payload::of(std::string("of b")));
  meet(exchange, 2);
  static_cast<void>(exchange.step(call_event::foreign{0}, {}));
  for (const auto& frame : frames) {
    const auto ended = feed(exchange, 2, frame).ended;
    if (!ended || !ended->start) continue;
    require(ended->start->text() == "of b");
  }
}

}  // namespace

/// No sequence of frames makes an endpoint do what their sender is not entitled to.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto frames = messages::decode<frame_list>(std::as_bytes(std::span(data, size)));
  if (!frames) return 0;
  to_coordinator(*frames);
  to_server(*frames, 0);
  to_server(*frames, 2);
  to_start_exchange(*frames);
  return 0;
}
