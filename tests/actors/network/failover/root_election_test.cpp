#include "actors/network/failover/root_election.hpp"

#include <doctest/doctest.h>

namespace {

using namespace starling;
using namespace std::chrono_literals;

/// Host 0 is the root and host 1 its backup.
struct electorate {
  messages::time_point now{};
  std::vector<actors::root_election> hosts;

  electorate() {
    for (std::size_t i = 0; i < 5; ++i) hosts.push_back(started(i));
    meet({0, 1, 2, 3, 4});
  }
  [[nodiscard]] actors::root_election started(std::size_t host) const {
    return {{host, {0, 1}, {0, 1, 2, 3, 4}, 5s}, now};
  }
  /// For half a minute, these hosts hear only each other.
  void meet(const std::set<std::size_t>& group) {
    for (const auto end = now + 30s; now < end; now += 500ms) {
      const auto before = hosts;
      for (const auto host : group) {
        for (std::size_t other = 0; other < hosts.size(); ++other) {
          hosts[host].lost(other);
          if (other != host && group.contains(other)) hosts[host].hear(other, before[other].own());
        }
        hosts[host].step(now, true);
      }
    }
  }
};

TEST_CASE("election: a round is agreed once the backup holds it and a majority knows") {
  electorate all;
  const actors::root_position state{all.hosts[0].own().term, 7};
  all.hosts[0].hold(state);
  all.meet({0, 1, 2, 3, 4});
  CHECK_FALSE(all.hosts[0].agreed());
  all.hosts[1].hold(state);
  all.meet({0, 1});
  CHECK_FALSE(all.hosts[0].agreed());
  all.meet({0, 1, 2});
  CHECK(all.hosts[0].agreed() == 7);
}

TEST_CASE("election: a voter that has forgotten its vote does not revive the old root") {
  electorate all;
  all.meet({1, 2, 3});
  REQUIRE(all.hosts[1].own().leads);
  all.hosts[3] = all.started(3);
  all.hosts[0].hold({all.hosts[0].own().term, 7});
  all.meet({0, 3, 4});
  CHECK_FALSE(all.hosts[0].agreed());
  all.meet({0, 1, 2, 3, 4});
  for (const auto& host : all.hosts) CHECK(host.root() == 1);
}

TEST_CASE("election: a false confirmation does not prevent the first election") {
  electorate all;
  for (std::size_t i = 0; i < 4; ++i) {
    all.hosts[i] = all.started(i);
    all.hosts[i].hear(4, {.term = 9, .recovered = true, .confirmed = {9, 999}});
    for (std::size_t other = 0; other < 4; ++other) {
      if (other != i) all.hosts[i].hear_round(other, 0);
    }
  }
  all.meet({0, 2, 3});
  CHECK_FALSE(all.hosts[0].own().leads);  // the backup might hold that state
  all.meet({0, 1, 2, 3});
  const auto& root = all.hosts[all.hosts[2].root()];
  REQUIRE(root.own().leads);
  for (const std::size_t i : {0U, 1U}) all.hosts[i].hold({all.hosts[0].own().term, 1});
  all.meet({0, 1, 2, 3});
  CHECK(root.agreed() == 1);
}

TEST_CASE("election: a Byzantine voter neither deposes the root nor becomes it") {
  electorate all;
  const auto before = all.hosts[0].own();
  all.hosts[0].hear(4, {UINT64_MAX, true, true, true, {UINT64_MAX, 9}, {UINT64_MAX, 9}});
  all.hosts[0].step(all.now, true);
  CHECK(all.hosts[0].own() == before);
  CHECK(all.hosts[0].root() == 0);
}

}  // namespace
