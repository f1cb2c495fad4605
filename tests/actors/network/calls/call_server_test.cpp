#include "actors/network/calls/call_server.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/calls/calling_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

TEST_CASE("a host takes requests from the coordinator alone, one for each of its own nodes") {
  calling_hosts hosts;
  for (const std::size_t sender : {0U, 2U}) {
    hosts.start<scripted_endpoint>(hosts.options(sender), 1U);
    hosts.connect(sender, 1);
  }
  hosts.send(2, messages::call_kind::request, 1, 1);
  hosts.send(2, messages::call_kind::close, 0, 0);
  for (const std::uint32_t node : {0U, 3U, 1U, 1U}) hosts.request(node, node);
  CHECK(hosts.seen(1).rejected == 5);
  CHECK(hosts.seen(1).requests.size() == 1);
  CHECK_FALSE(hosts.seen(1).ended);
}

TEST_CASE("the reply to a restarted coordinator's old request is not taken for its new one") {
  calling_hosts hosts;
  hosts.request(1, 1);
  hosts.start<call_coordinator>(hosts.options(0));
  hosts.connect(0, 1);
  hosts.deliver();
  hosts.request(1, 1);
  CHECK(hosts.seen(1).requests.size() == 1);
  hosts.send(1, messages::call_kind::reply, 1, 1, "old");
  CHECK(hosts.seen(1).requests.size() == 2);
  hosts.send(1, messages::call_kind::reply, 1, 1, "new");
  CHECK(hosts.replies() == "1 new; ");
}

TEST_CASE("a host fails when the coordinator does not come, does not return, or fails") {
  calling_hosts hosts;
  std::string expected;
  SUBCASE("does not come") {
    hosts.start<call_server>(hosts.options(1));
    expected = "was not reached within hosts.start_within";
  }
  SUBCASE("does not return") {
    hosts.cut(0, 1);
    expected = "is lost, and did not return within hosts.return_within";
  }
  SUBCASE("fails") {
    hosts.send(0, messages::call_kind::close, 0, 0, "KeyError");
    expected = "has failed: KeyError";
  }
  hosts.pass(std::chrono::minutes(1));
  CHECK(hosts.seen(1).ended.value().error == "the coordinator, host a, " + expected);
}

}  // namespace
