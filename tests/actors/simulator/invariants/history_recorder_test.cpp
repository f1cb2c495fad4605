#include "actors/simulator/invariants/history_recorder.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

#include "tests/actors/small_swarm.hpp"

using namespace small_swarm;

TEST_CASE("the recorder crashes a node at its n-th message, which is no failure") {
  actors::history_recorder recorder(*plan_of(topology::mesh{}, 3, 5), {{{1}, 2}});
  recorder.on_receive(proposal(0, 1, 1, 0));
  recorder.on_receive(proposal(0, 2, 1, 0));
  recorder.on_receive({{0}, {1}, messages::heartbeat{}});
  try {
    recorder.on_receive(proposal(2, 1, 1, 0));
    FAIL("it has not crashed");
  } catch (const std::runtime_error& injected) {
    recorder.on_crash({1}, injected);
  }
  recorder.on_receive(proposal(2, 1, 2, 0));
  CHECK(recorder.history().events.size() == 4);
  CHECK(recorder.history().exceptions.empty());
  recorder.on_crash({2}, std::logic_error("a bug"));
  CHECK(recorder.history().exceptions == std::vector<std::string>{"member 2: a bug"});
}

TEST_CASE("the recorder ends a run that takes too many steps") {
  actors::history_recorder recorder(*plan_of(topology::mesh{}, 3, 5));
  const effects none;
  for (std::uint64_t i = 0; i < actors::history_recorder::steps_max; ++i) {
    recorder.on_step({0}, none, {});
  }
  CHECK_FALSE(recorder.exhausted().load());
  recorder.on_step({0}, none, {});
  CHECK(recorder.exhausted().load());
}
