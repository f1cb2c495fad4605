#include "tests/simulation/hosts_on_paper.hpp"

// What a swarm of hosts does when one of them sleeps, is cut off, dies or leaves.

namespace {

using namespace small_swarm;

swarm_options six_nodes(topology::options who = topology::mesh{}) {
  swarm_options o;
  o.topology = std::move(who);
  o.rounds.max = 100'000;
  o.faults.work = 50ms;
  return o;
}

/// Whether a host closes ten more rounds soon.
bool goes_on(hosts_on_paper& swarm, std::size_t host) {
  const auto before = swarm.round(host);
  return swarm.until([&] { return swarm.round(host) >= before + 10; }, 3s);
}

std::vector<topology::options> peers() {
  return {topology::mesh{}, topology::gossip{.fanout = 2}, topology::ring{}};
}

}  // namespace

TEST_CASE("nobody waits for long for a host that was killed") {
  for (const auto& graph : peers()) {
    hosts_on_paper swarm(six_nodes(graph), 3, 2);
    CHECK(goes_on(swarm, 0));
    swarm.kill(1);
    CHECK(swarm.until([&] { return swarm.others(0).gone(1) && swarm.others(2).gone(1); }, 3s));
    CHECK(goes_on(swarm, 0));
    CHECK(goes_on(swarm, 2));
    CHECK(swarm.lost.empty());
    REQUIRE(swarm.said(0).size() == 2);
    CHECK(swarm.said(0)[0] == "b: no connection; its nodes are waited for, 2.5 s at most");
    CHECK(swarm.said(0)[1] == "b: is gone; nobody waits for its nodes");
  }
}

TEST_CASE("when a host has said goodbye the others go on at once, the last one alone") {
  hosts_on_paper swarm(six_nodes(), 3, 2);
  CHECK(goes_on(swarm, 0));
  swarm.leave(1);
  CHECK(goes_on(swarm, 0));
  swarm.leave(0);
  CHECK(goes_on(swarm, 2));
  CHECK_FALSE(swarm.others(2).held());
  CHECK(swarm.said(2) == std::vector<std::string>{"b: has left; nobody waits for its nodes",
                                                  "a: has left; nobody waits for its nodes"});
}

TEST_CASE("a host that has slept skips to the present round, and nobody stands still for it") {
  for (const auto& graph : peers()) {
    for (const auto asleep : {1s, 4s, 6s, 8s, 10s, 40s}) {
      for (const bool cable : {false, true}) {
        hosts_on_paper swarm(six_nodes(graph), 3, 2);
        CHECK(goes_on(swarm, 0));
        cable ? swarm.cut(1) : swarm.suspend(1);
        swarm.last(asleep);
        cable ? swarm.heal(1) : swarm.wake(1);
        INFO("topology " << graph.index() << ", asleep for " << asleep.count() << " s, cable "
                         << cable << ", rounds " << swarm.round(0) << " and " << swarm.round(1));
        const auto present = [&] {
          return swarm.round(1) + 2 >= swarm.round(0) && !swarm.others(0).gone(1) &&
                 !swarm.others(2).gone(1);
        };
        CHECK(swarm.until(present, 5s));
        for (std::size_t i = 0; i < 3; ++i) CHECK(goes_on(swarm, i));
        CHECK(swarm.lost.empty());
      }
    }
  }
}

TEST_CASE("one host of three waits for the others for a while, and then gives up") {
  hosts_on_paper swarm(six_nodes(), 3, 2);
  CHECK(goes_on(swarm, 0));
  swarm.kill(0);
  swarm.cut(1);
  CHECK(swarm.until([&] { return swarm.others(2).held(); }, 10s));
  const auto round = swarm.round(2);
  SUBCASE("one comes back") {
    swarm.last(50s);
    CHECK(swarm.round(2) == round);
    swarm.heal(1);
    CHECK(swarm.until([&] { return !swarm.others(2).held(); }, 3s));
    CHECK(goes_on(swarm, 1));
    CHECK(goes_on(swarm, 2));
    CHECK(swarm.others(2).given_up().empty());
  }
  SUBCASE("none does") {
    swarm.last(61s);
    CHECK(swarm.round(2) == round);
    CHECK(swarm.others(2).given_up() == "cannot go on without a, b, gone for 60 s");
  }
  CHECK(swarm.lost.empty());
}
