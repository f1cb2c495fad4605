#include "actors/simulator/invariants/round_invariants.hpp"

#include "tests/actors/simulator/invariants/written_history.hpp"

using namespace written;

TEST_CASE("invariants: correct rounds are checked and violate nothing") {
  history h;
  h.whole_round(0, 1);
  h.whole_round(0, 2);
  CHECK(h.violations().empty());
  CHECK(h.checks().count(invariant::rounds_increase) == 2);
  CHECK(h.checks().count(invariant::no_stale_update) == 6);
  CHECK(h.checks().count(invariant::quorum_to_close) == 2);
}

TEST_CASE("RoundsIncrease fires when a round closes twice, but not across a restart") {
  history h;
  h.whole_round(0, 1);
  SUBCASE("twice") {
    h.whole_round(0, 1);
    CHECK(h.violations() == names{"RoundsIncrease"});
    CHECK(h.checks().violations[0].detail == "member 0 closed round 1 after round 1");
  }
  SUBCASE("restarted") {
    h.add(run_history::restarted{{0}});
    h.whole_round(0, 1);
    CHECK(h.violations().empty());
  }
}

TEST_CASE("OneUpdatePerSender fires when a sender counts twice") {
  history h;
  h.receive(0, 1, {1, 2, 3});
  h.close(0, 1, {0, 1, 1, 2});
  CHECK(h.violations() == names{"OneUpdatePerSender"});
}

TEST_CASE("UpdateCountsOnce fires when an asynchronous root uses one update in two rounds") {
  history h(topology::star{});
  h.options.rounds.mode = round_mode::asynchronous;
  h.receive(4, 1, {2, 2});
  h.close(4, 1, {2});
  CHECK(h.violations().empty());
  h.close(4, 2, {2});
  CHECK(h.violations() == names{"UpdateCountsOnce"});
}

TEST_CASE("NoStaleUpdate fires for an earlier round's update, and for a later one unless asked") {
  history h;
  h.receive(0, 2, {1, 2});
  SUBCASE("earlier") {
    h.receive(0, 1, {3});
  }
  SUBCASE("later") {
    h.receive(0, 3, {3});
    auto asked = h;
    asked.add(run_history::sent{{{0}, {3}, messages::request_update{{2}}}});
    asked.close(0, 2, {0, 1, 2, 3});
    CHECK(asked.violations().empty());
  }
  h.close(0, 2, {0, 1, 2, 3});
  CHECK(h.violations() == names{"NoStaleUpdate"});
}

TEST_CASE("NoStaleUpdate fires in asynchronous rounds beyond staleness_max") {
  history h;
  h.options.rounds.mode = round_mode::asynchronous;
  h.receive(0, 1, {1, 2});
  h.close(0, 1 + h.options.rounds.staleness_max, {0, 1});
  CHECK(h.violations().empty());
  h.close(0, 2 + h.options.rounds.staleness_max, {0, 2});
  CHECK(h.violations() == names{"NoStaleUpdate"});
}

TEST_CASE("OnlyExpectedSenders fires for a node that is no neighbour") {
  history h(topology::ring{});
  h.receive(0, 1, {1, 2, 3});
  h.close(0, 1, {0, 1, 2, 3});
  CHECK(h.violations() == names{"OnlyExpectedSenders"});
}

TEST_CASE("QuorumToClose fires for a peer until a deadline has passed or a host is lost") {
  history h;
  h.options.rounds.quorum = 0.75;
  h.receive(0, 1, {1});
  names expected;
  SUBCASE("early") {
    h.now = h.options.rounds.deadline / 2;
    expected = {"QuorumToClose"};
  }
  SUBCASE("after the deadline") {
    h.now = h.options.rounds.deadline;
  }
  SUBCASE("without a host") {
    h.add(run_history::connection_lost{});
  }
  h.close(0, 1, {0, 1});
  CHECK(h.violations() == expected);
}

TEST_CASE("QuorumToClose fires for an aggregator that has not reported the loss of its quorum") {
  history h(topology::star{});
  h.receive(4, 1, {0, 1, 2});
  h.now = 10 * h.options.rounds.deadline;
  h.close(4, 1, {0, 1, 2});
  CHECK(h.violations() == names{"QuorumToClose"});
}

TEST_CASE("NoEquivocation fires for an honest node with two updates in a round") {
  history h;
  h.options.adversaries.count = 1;
  h.add(run_history::sent{update(3, 0, 1, 1)});
  h.add(run_history::sent{update(3, 1, 1, 2)});
  h.add(run_history::sent{update(0, 1, 1, 1)});
  h.add(run_history::sent{update(0, 2, 1, 1)});
  CHECK(h.violations().empty());
  h.add(run_history::sent{update(0, 3, 1, 2)});
  CHECK(h.violations() == names{"NoEquivocation"});
}
