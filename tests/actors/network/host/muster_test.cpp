#include "actors/network/host/muster.hpp"

#include <chrono>
#include <deque>
#include <tuple>

#include <doctest/doctest.h>

#include "messages/types/random.hpp"

namespace {

using namespace starling;
using namespace std::chrono_literals;
using actors::muster;
using messages::host_phase;
using messages::host_status;
using messages::time_point;
using state = muster::state;

actors::muster_options three(std::size_t here, double quorum = 1) {
  actors::muster_options o{.hosts = {"a", "b", "c"},
                           .nodes = {2, 2, 2},
                           .here = here,
                           .speaks_with = {true, true, true},
                           .leaves = {false, false, false},
                           .quorum = quorum,
                           .start_within = 60s,
                           .finish_within = 10s};
  o.speaks_with[here] = false;
  return o;
}

/// Three hosts and what is on its way between them, delivered in an order that a seed draws.
struct three_hosts {
  explicit three_hosts(std::uint64_t seed, double quorum = 1) : random(seed) {
    for (std::size_t i = 0; i < 3; ++i) all.emplace_back(three(i, quorum), now);
  }
  void carry_out(std::size_t who, const muster::effects& e) {
    if (e.begin) begun.push_back({who, e.late});
    for (const auto& [to, what] : e.tell) {
      if (joined[who][to]) under_way.push_back({who, to, what});
    }
  }
  void connect(std::size_t a, std::size_t b) {
    joined[a][b] = joined[b][a] = true;
    carry_out(a, all[a].connected(b, now));
    carry_out(b, all[b].connected(a, now));
  }
  void cut(std::size_t a, std::size_t b) {
    joined[a][b] = joined[b][a] = false;
    std::erase_if(under_way, [&](const auto& m) {
      const auto [from, to, what] = m;
      return (from == a && to == b) || (from == b && to == a);
    });
    carry_out(a, all[a].lost(b, now));
    carry_out(b, all[b].lost(a, now));
  }
  void deliver_all() {
    while (!under_way.empty()) {
      // Any of the first in line between two hosts.
      std::vector<std::size_t> first;
      for (std::size_t i = 0; i < under_way.size(); ++i) {
        bool earlier = false;
        for (std::size_t k = 0; k < i; ++k) {
          earlier = earlier || (std::get<0>(under_way[k]) == std::get<0>(under_way[i]) &&
                                std::get<1>(under_way[k]) == std::get<1>(under_way[i]));
        }
        if (!earlier) first.push_back(i);
      }
      const auto at = first[random.below(first.size())];
      const auto [from, to, what] = under_way[at];
      under_way.erase(under_way.begin() + static_cast<std::ptrdiff_t>(at));
      carry_out(to, all[to].heard(from, what, now));
    }
  }

  messages::random_source random;
  time_point now{};
  std::deque<muster> all;
  bool joined[3][3] = {};
  std::vector<std::tuple<std::size_t, std::size_t, host_status>> under_way;
  std::vector<std::pair<std::size_t, bool>> begun;  ///< Who, and whether it came late.
};

TEST_CASE("hosts begin together, none of them late, in whatever order they meet") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    three_hosts hosts(seed);
    hosts.connect(0, 1);
    if (seed % 2 == 0) hosts.deliver_all();
    hosts.connect(1, 2);
    if (seed % 3 == 0) hosts.deliver_all();
    // The one in the middle has met both.
    for (const auto& [who, late] : hosts.begun) CHECK(who == 1);
    hosts.connect(0, 2);
    hosts.deliver_all();
    REQUIRE(hosts.begun.size() == 3);
    for (const auto& [who, late] : hosts.begun) CHECK_FALSE(late);
  }
}

TEST_CASE("a run begins without those who are missing when the rest are a quorum") {
  three_hosts hosts(1, 0.6);
  hosts.connect(0, 1);
  hosts.deliver_all();
  CHECK(hosts.all[0].next_deadline() == time_point{} + 60s);
  CHECK_FALSE(hosts.all[0].wake(time_point{} + 59s).begin);
  CHECK(hosts.all[0].missing() == "c");
  hosts.carry_out(0, hosts.all[0].wake(time_point{} + 60s));
  hosts.carry_out(1, hosts.all[1].wake(time_point{} + 60s));
  CHECK(hosts.begun.size() == 2);
  // The third comes, and is told that the run is under way.
  hosts.connect(0, 2);
  hosts.connect(1, 2);
  hosts.deliver_all();
  REQUIRE(hosts.begun.size() == 3);
  CHECK(hosts.begun.back() == std::pair{std::size_t{2}, true});
}

TEST_CASE("a host where a round closes has begun, and calls nobody late whom it meets then") {
  three_hosts hosts(1);
  hosts.connect(0, 1);
  hosts.connect(0, 2);
  hosts.deliver_all();
  REQUIRE(hosts.all[1].now() == state::gathering);
  hosts.carry_out(1, hosts.all[1].closed({1}));
  hosts.carry_out(1, hosts.all[1].closed({2}));
  hosts.carry_out(1, hosts.all[1].wake(time_point{} + 60s));
  CHECK(hosts.all[1].now() == state::running);
  hosts.connect(1, 2);
  hosts.deliver_all();
  CHECK(hosts.begun == decltype(hosts.begun){{0, false}, {1, false}, {2, false}});
}

TEST_CASE("a gateway is ready once its leaf is, and nobody else waits for that leaf") {
  auto first = three(0);
  first.speaks_with[2] = false;
  auto gateway = three(1);
  gateway.leaves[2] = true;
  auto leaf = three(2);
  leaf.speaks_with[0] = false;
  leaf.leaf = true;
  three_hosts hosts(3);
  hosts.all = {muster(first, hosts.now), muster(gateway, hosts.now), muster(leaf, hosts.now)};
  hosts.connect(0, 1);
  hosts.deliver_all();
  CHECK(hosts.begun.empty());
  CHECK(hosts.all[0].missing() == "b");
  CHECK(hosts.all[1].missing() == "c");
  hosts.connect(1, 2);
  hosts.deliver_all();
  CHECK(hosts.begun.size() == 3);
  for (const auto& [who, late] : hosts.begun) CHECK_FALSE(late);
  // Each ends without those it never spoke with.
  for (std::size_t i = 0; i < 3; ++i) hosts.carry_out(i, hosts.all[i].finish(false, hosts.now));
  hosts.deliver_all();
  for (const muster& m : hosts.all) CHECK(m.now() == state::over);
}

TEST_CASE("a leaf begins when its gateway does, and never alone") {
  auto gateway = three(1);
  gateway.leaves[2] = true;
  auto leaf = three(2);
  leaf.nodes[1] = 0;
  leaf.speaks_with[0] = false;
  leaf.leaf = true;
  three_hosts hosts(3);
  hosts.all = {muster(three(0), hosts.now), muster(gateway, hosts.now), muster(leaf, hosts.now)};
  hosts.connect(1, 2);
  hosts.deliver_all();
  CHECK(hosts.begun.empty());  // the gateway waits for the first
  CHECK_FALSE(hosts.all[2].wake(time_point{} + 60s).begin);
  CHECK(hosts.all[2].now() == state::gathering);
  hosts.cut(1, 2);
  CHECK_FALSE(hosts.all[2].wake(time_point{} + 120s).begin);
  CHECK(hosts.all[2].now() == state::failed);
  CHECK(hosts.all[2].missing() == "b");
}

TEST_CASE("without a quorum nothing begins") {
  three_hosts hosts(1);
  hosts.connect(0, 1);
  hosts.deliver_all();
  CHECK_FALSE(hosts.all[0].wake(time_point{} + 60s).begin);
  CHECK(hosts.all[0].now() == state::failed);
  CHECK(hosts.all[0].missing() == "c");
  CHECK_FALSE(hosts.all[0].next_deadline());
}

TEST_CASE("a host that comes back is told that the run went on without it") {
  three_hosts hosts(7);
  hosts.connect(0, 1);
  hosts.connect(0, 2);
  hosts.connect(1, 2);
  hosts.deliver_all();
  hosts.cut(0, 2);
  hosts.cut(1, 2);
  hosts.all[2] = muster(three(2), hosts.now);  // a new process
  hosts.begun.clear();
  hosts.connect(1, 2);
  hosts.deliver_all();
  CHECK(hosts.begun == std::vector{std::pair{std::size_t{2}, true}});
}

TEST_CASE("hosts end when all are done, and one that is gone is not waited for") {
  three_hosts hosts(3);
  hosts.connect(0, 1);
  hosts.connect(0, 2);
  hosts.connect(1, 2);
  hosts.deliver_all();
  hosts.carry_out(0, hosts.all[0].finish(false, hosts.now));
  hosts.deliver_all();
  CHECK(hosts.all[0].now() == state::finishing);
  hosts.carry_out(1, hosts.all[1].finish(false, hosts.now));
  hosts.deliver_all();
  CHECK(hosts.all[0].now() == state::finishing);
  SUBCASE("the last is done, too") {
    hosts.carry_out(2, hosts.all[2].finish(false, hosts.now));
    hosts.deliver_all();
  }
  SUBCASE("the last dies") {
    hosts.cut(0, 2);
    hosts.cut(1, 2);
  }
  SUBCASE("the last hangs") {
    CHECK(hosts.all[0].next_deadline() == time_point{} + 10s);
    hosts.carry_out(0, hosts.all[0].wake(time_point{} + 10s));
    hosts.carry_out(1, hosts.all[1].wake(time_point{} + 10s));
  }
  CHECK(hosts.all[0].now() == state::over);
  CHECK(hosts.all[1].now() == state::over);
}

TEST_CASE("whoever leaves says so and waits for nobody") {
  three_hosts hosts(3);
  hosts.connect(0, 1);
  hosts.connect(0, 2);
  hosts.connect(1, 2);
  hosts.deliver_all();
  const auto goodbye = hosts.all[0].finish(true, hosts.now);
  CHECK(hosts.all[0].now() == state::over);
  REQUIRE(goodbye.tell.size() == 2);
  CHECK(goodbye.tell[0].second.phase == host_phase::leaving);
}

}  // namespace

TEST_CASE("a host that was absent before the run is not waited for again") {
  auto options = three(0, 0.6);
  options.absent = {2};
  muster first(options, {});
  CHECK_FALSE(first.connected(1, {}).begin);
  CHECK(first.heard(1, {host_phase::ready, false, {}}, {}).begin);
  CHECK(first.connected(2, {}).tell.at(0).second.without_you);
}

TEST_CASE("nobody waits for a seat that is free, and whoever takes it begins late") {
  auto o = three(0);
  o.seats = {false, false, true};
  muster here(o, {});
  (void)here.connected(1, {});
  CHECK(here.missing() == "b");
  CHECK(here.heard(1, {host_phase::ready, false, {}}, {}).begin);
  (void)here.connected(2, {});
  const auto told = here.heard(2, {host_phase::ready, false, {}}, {});
  REQUIRE(told.tell.size() == 1);
  CHECK(told.tell[0].second.without_you);
}

TEST_CASE("a host does not begin on the word of a guest, who may be left over from another run") {
  auto o = three(0);
  o.seats = {false, false, true};
  muster here(o, {});
  (void)here.connected(2, {});
  CHECK_FALSE(here.heard(2, {host_phase::running, true, {3}}, {}).begin);
  (void)here.wake(time_point{} + 60s);
  CHECK(here.now() == state::failed);
}

TEST_CASE("a workload that needs every host waits for the last one beyond start_within") {
  auto o = three(0);
  o.needs_all = true;
  o.return_within = 1h;
  muster here(o, {});
  (void)here.connected(1, {});
  (void)here.heard(1, {host_phase::ready, false, {}}, {});
  CHECK(here.wake(time_point{} + 60s).waits);
  (void)here.connected(2, time_point{} + 30min);
  CHECK(here.heard(2, {host_phase::ready, false, {}}, time_point{} + 30min).begin);
}
