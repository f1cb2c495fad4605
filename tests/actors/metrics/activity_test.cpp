#include "actors/metrics/activity.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace std::chrono_literals;
using actors::peer_state;
using actors::run_phase;

TEST_CASE("a wait lasts through a heartbeat, and begins anew with a round") {
  const messages::time_point start;
  actors::activity seen(start);
  const actors::activity_sample waits{false, false, {{peer_state::computing, true}}};
  auto beats = waits;
  beats.aggregates = true;
  seen.add({.trains = true}, start + 2s);
  seen.add(waits, start + 3s);
  seen.add(beats, start + 4s);
  seen.add(waits, start + 10s);
  CHECK(seen.phase() == run_phase::waiting);
  CHECK(seen.phase_began() == start + 3s);
  CHECK(seen.peers()[0].awaited_since == start + 3s);
  CHECK(seen.peers()[0].waited == 8s);
  CHECK(seen.time_in(run_phase::training) == 2s);
  CHECK(seen.has_work());
  seen.close_round(start + 10s);
  seen.add({false, false, {{peer_state::gone, true}}}, start + 11s);
  CHECK(seen.peers()[0].awaited_since == start + 11s);
  CHECK_FALSE(seen.has_work());
  seen.add({false, true, {{peer_state::transferring, true}}}, start + 12s);
  CHECK(seen.phase() == run_phase::transfer);
}
