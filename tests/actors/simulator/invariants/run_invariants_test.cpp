#include "actors/simulator/invariants/run_invariants.hpp"

#include "tests/actors/simulator/invariants/written_history.hpp"

using namespace written;

TEST_CASE("Termination fires for a run that had to be stopped") {
  history h;
  h.ended = false;
  CHECK(h.violations() == names{"Termination"});
}

TEST_CASE("NoCrash fires for an exception, and for a node that failed for good") {
  history h;
  SUBCASE("an exception") {
    h.exceptions = {"index out of range"};
  }
  SUBCASE("a node") {
    h.results.emplace_back().stopped_by = stop_reason::node_failed;
  }
  CHECK(h.violations() == names{"NoCrash"});
}

TEST_CASE("NoReplay fires for an accepted copy, and counts only copies as checks") {
  history h;
  h.envelopes.push_back({1, true, true});
  h.envelopes.push_back({2, true, true});
  h.envelopes.push_back({1, true, false});
  CHECK(h.violations().empty());
  CHECK(h.checks().count(invariant::no_replay) == 1);
  SUBCASE("on the same connection") {
    h.envelopes.push_back({1, true, true});
  }
  SUBCASE("on a later one") {
    h.envelopes.push_back({3, false, true});
  }
  CHECK(h.violations() == names{"NoReplay"});
}

TEST_CASE("Determinism fires when a second run differs in one update or one time") {
  history first;
  first.add(run_history::sent{update(0, 1, 1, 1)});
  history again;
  names expected{"Determinism"};
  float value = 1;
  SUBCASE("equal") {
    expected.clear();
  }
  SUBCASE("an update") {
    value = 2;
  }
  SUBCASE("a time") {
    again.now = messages::duration(1);
  }
  again.add(run_history::sent{update(0, 1, 1, value)});
  actors::invariant_checks checks;
  actors::check_repeated(first, again, checks);
  CHECK(violated(checks) == expected);
}

TEST_CASE("ResumeIsExact fires when the resumed run ends with another model") {
  history whole;
  whole.results.emplace_back().model_hash = "aa";
  auto resumed = whole;
  actors::invariant_checks checks;
  actors::check_resumed(whole, resumed, checks);
  CHECK(checks.violations.empty());
  resumed.results[0].model_hash = "bb";
  actors::check_resumed(whole, resumed, checks);
  CHECK(violated(checks) == names{"ResumeIsExact"});
}
