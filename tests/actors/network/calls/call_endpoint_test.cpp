#include "actors/network/calls/call_endpoint.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/calls/simulated_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

TEST_CASE("an endpoint sends no frame to a host that has not announced the same activity") {
  scripted_endpoint endpoint(hosts_with({1, 1}), 1);
  CHECK(endpoint.step(local_message(messages::call_kind::request, 1, 1), {}).frames.empty());
  CHECK(endpoint.step(call_event::frame{1, {.session = 5}}, {}).frames.empty());
  CHECK_FALSE(endpoint.next_deadline());
  CHECK(endpoint.step(call_event::announced{1}, {}).frames.size() == 1);
  CHECK(endpoint.next_deadline());
  CHECK(endpoint.step(call_event::disconnected{1}, {}).frames.empty());
  CHECK_FALSE(endpoint.next_deadline());
}

}  // namespace
