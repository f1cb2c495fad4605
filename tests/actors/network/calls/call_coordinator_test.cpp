#include "actors/network/calls/call_coordinator.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/calls/calling_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

TEST_CASE("a node gets its next request when it has answered the one before") {
  for (const std::uint32_t node : {0U, 1U}) {
    calling_hosts hosts;
    CHECK(hosts.seen(0).started);
    hosts.request(1, node);
    hosts.request(2, node);
    REQUIRE(hosts.seen(node).requests.size() == 1);
    CHECK(hosts.seen(node).requests[0].content.text() == "a long request");
    hosts.reply(node, 1, node);
    CHECK(hosts.seen(node).requests.size() == 2);
    hosts.reply(node, 2, node);
    CHECK(hosts.replies() == "1 reply; 2 reply; ");
  }
}

TEST_CASE("a short cut loses no reply, and no request runs twice") {
  calling_hosts hosts;
  hosts.request(1, 1);
  hosts.cut(0, 1);
  CHECK(*hosts.seen(0).reachable == std::vector{true, false, true});
  hosts.reply(1, 1, 1);
  hosts.request(2, 2);
  hosts.pass(std::chrono::seconds(4));
  hosts.connect(0, 1);
  hosts.pass(std::chrono::minutes(5));
  CHECK(hosts.replies() == "1 reply; ");
  CHECK(hosts.seen(1).requests.size() == 2);
  CHECK(*hosts.seen(0).reachable == std::vector{true, true, true});
}

TEST_CASE("each request to a host that is lost, restarts, leaves or is rejected fails once") {
  calling_hosts hosts;
  hosts.request(1, 1);
  hosts.request(2, 1);
  hosts.request(3, 3);
  std::string reason;
  SUBCASE("lost") {
    hosts.cut(0, 1);
    reason = "is lost";
  }
  SUBCASE("restarts") {
    hosts.start_server(1);
    reason = "has restarted";
  }
  SUBCASE("leaves") {
    hosts.send(1, messages::call_kind::close, 0, 0);
    reason = "has left";
  }
  SUBCASE("rejected") {
    hosts.cut(0, 1);
    hosts.step(0, call_event::disconnected{1, true});
    reason = "is rejected";
  }
  hosts.pass(std::chrono::seconds(5));
  CHECK(hosts.replies() == "1 host b " + reason + "; 2 host b " + reason + "; ");
}

TEST_CASE("a request to a host that is not there fails at once") {
  calling_hosts hosts;
  hosts.cut(0, 2);
  hosts.pass(std::chrono::seconds(5));
  hosts.request(1, 3);
  hosts.request(2, 4);
  CHECK(hosts.replies() == "1 host c is not connected; 2 there is no node 4; ");
}

TEST_CASE("only a node's own host answers for it, and only the open request") {
  calling_hosts hosts;
  hosts.start<scripted_endpoint>(hosts.options(2), 0U);
  hosts.connect(0, 2);
  hosts.deliver();
  for (const std::uint32_t node : {0U, 1U, 3U}) hosts.request(10 + node, node);
  hosts.reply(2, 10, 0);
  hosts.reply(2, 11, 1);
  hosts.reply(2, 12, 3);
  hosts.send(2, messages::call_kind::request, 13, 0);
  CHECK(hosts.replies().empty());
  CHECK(hosts.seen(0).rejected == 4);
  hosts.reply(2, 13, 3);
  hosts.reply(2, 13, 3);
  CHECK(hosts.replies() == "13 reply; ");
  CHECK(hosts.seen(0).requests.size() == 1);
}

TEST_CASE("the coordinator starts without a host only with a quorum, after start_within") {
  for (const double quorum : {0.75, 1.0}) {
    simulated_hosts hosts(3);
    auto options = calling_hosts::options(0);
    options.quorum = quorum;
    hosts.start<call_coordinator>(options);
    hosts.start<call_server>(calling_hosts::options(1));
    hosts.connect(0, 1);
    hosts.pass(std::chrono::seconds(59));
    CHECK_FALSE(hosts.seen(0).started);
    hosts.pass(std::chrono::seconds(1));
    CHECK(hosts.seen(0).started == (quorum < 1));
    if (quorum < 1) continue;
    for (const std::size_t host : {0U, 1U}) {
      CHECK(hosts.seen(host).ended.value().error.find("did not come: c") != std::string::npos);
    }
  }
}

TEST_CASE("closing fails the open requests and ends all hosts, also during a transfer") {
  calling_hosts hosts;
  hosts.request(1, 0);
  hosts.step(0, local_message(messages::call_kind::request, 2, 1, "under way"));
  hosts.send(0, messages::call_kind::close, 0, 0);
  hosts.reply(0, 1, 0);
  CHECK(hosts.replies() == "1 the network is closed; 2 the network is closed; ");
  for (const std::size_t host : {0U, 1U, 2U}) CHECK(hosts.seen(host).ended.value().error.empty());
}

}  // namespace
