#include "actors/network/peer/host/host_inbox_driver.hpp"

#include <doctest/doctest.h>

TEST_CASE("the warning that a connection gave up follows the end of its session") {
  using namespace starling::actors;
  const session_id session{7};
  const starling::messages::duration at_once{};
  peer_inbox inbox({});
  peer_inbox::connect_progress progress;
  inbox.record(peer_joined{session, {}, {}, "guest"});
  inbox.record(progress, {.what = connect_report::kind::joined, .url = "hub", .session = session});
  REQUIRE(inbox.await_session(progress, at_once));

  const connect_report gave_up{.what = connect_report::kind::gave_up, .url = "hub", .text = "no"};
  SUBCASE("the connection reports first") {
    inbox.record(progress, gave_up);
    inbox.record(peer_left{session, {}, {}});
  }
  SUBCASE("the peer reports first") {
    inbox.record(peer_left{session, {}, {}});
    inbox.record(progress, gave_up);
  }
  CHECK(std::holds_alternative<peer_joined>(inbox.next_event(at_once).value()));
  CHECK(std::holds_alternative<peer_left>(inbox.next_event(at_once).value()));
  CHECK(std::get<peer_warning>(inbox.next_event(at_once).value()).text == "no; not trying again");
  CHECK_FALSE(inbox.next_event(at_once));
}
