#include "actors/network/membership/attendance.hpp"

#include <chrono>

#include <doctest/doctest.h>

#include "actors/core/reports/host_presence.hpp"

namespace {

using namespace starling;
using namespace std::chrono_literals;
using actors::attendance;
using messages::host_phase;
using messages::time_point;

constexpr time_point start{};

actors::attendance_options four_hosts(std::size_t here) {
  actors::attendance_options o{.hosts = {"a", "b", "c", "d"},
                               .nodes = {2, 2, 2, 2},
                               .speaks_with = {true, true, true, true},
                               .above = {false, false, false, false},
                               .here = here,
                               .back_within = 2500ms,
                               .return_within = 60s};
  o.speaks_with[here] = false;
  return o;
}

/// A host that all others are connected with, in round 10.
attendance begun(const actors::attendance_options& o) {
  attendance one(o);
  for (std::size_t i = 0; i < o.hosts.size(); ++i) {
    if (i == o.here) continue;
    CHECK(one.connected(i, start).empty());
    CHECK(one.heard(i, {host_phase::ready, false, {}}, start).empty());
  }
  CHECK(one.begin(start).empty());
  one.closed({10});
  return one;
}

/// Loses hosts for good.
void lose(attendance& here, std::initializer_list<std::size_t> hosts, time_point now) {
  for (const auto host : hosts) (void)here.lost(host, now);
  (void)here.wake(now + 2500ms);
}

}  // namespace

TEST_CASE("a host is gone, and a round held, as long as one lookout says so") {
  using actors::lookout;
  actors::host_presence seen(2);
  seen.set_gone(1, true, lookout::connections);
  seen.set_gone(1, true, lookout::membership);
  seen.set_gone(1, true, lookout::membership);
  seen.set_gone(1, false, lookout::connections);
  CHECK(seen.gone(1));
  CHECK(seen.any_gone());
  CHECK_FALSE(seen.gone(0));
  seen.set_gone(1, false, lookout::membership);
  CHECK_FALSE(seen.gone(1));
  CHECK_FALSE(seen.any_gone());
  seen.hold(true, lookout::connections);
  seen.hold(false, lookout::membership);
  CHECK(seen.held());
  seen.hold(false, lookout::connections);
  CHECK_FALSE(seen.held());
}

TEST_CASE("a restarted site is awaited at once if there are too few sites without it") {
  for (const std::size_t minimum : {3U, 4U}) {
    for (const auto away : {1s, 10s}) {
      auto o = four_hosts(0);
      o.sites = {1, 1, 1, 1};
      o.sites_min = minimum;
      o.catches_up = true;
      auto a = begun(o);
      (void)a.lost(1, start);
      (void)a.wake(start + away);
      CHECK(a.held() == (minimum == 4));
      (void)a.connected(1, start + away);
      (void)a.heard(1, {host_phase::ready, false, {}}, start + away);
      CHECK_FALSE(a.held());
      CHECK(a.gone(1) == (minimum == 3));
    }
  }
}

TEST_CASE("a connection that is soon made again changes nothing") {
  auto a = begun(four_hosts(0));
  const auto told = a.lost(1, start + 1s);
  REQUIRE(told.size() == 1);
  CHECK(told[0].hosts == "b");
  CHECK(told[0].what == "no connection; its nodes are waited for, 2.5 s at most");
  CHECK_FALSE(a.gone(1));
  CHECK(a.next_deadline() == start + 3500ms);
  CHECK(a.connected(1, start + 2s).empty());
  CHECK(a.heard(1, {host_phase::running, false, {10}}, start + 2s).empty());
  CHECK_FALSE(a.next_deadline());
  CHECK(a.wake(start + 4s).empty());
  CHECK_FALSE(a.gone(1));
}

TEST_CASE("a host that comes back a long way behind is waited for once it works with the others") {
  auto a = begun(four_hosts(0));
  lose(a, {1}, start);
  CHECK(a.gone(1));
  CHECK_FALSE(a.held());
  a.closed({50});
  (void)a.connected(1, start + 9s);
  (void)a.heard(1, {host_phase::running, false, {10}}, start + 9s);
  CHECK(a.gone(1));
  (void)a.proposed(1, {11}, start + 9s);
  CHECK(a.gone(1));
  const auto told = a.proposed(1, {51}, start + 10s);
  REQUIRE(told.size() == 1);
  CHECK(told[0].what == "is back");
  CHECK_FALSE(a.gone(1));
}

TEST_CASE("whoever was away itself waits for the others as soon as they say how far they are") {
  auto b = begun(four_hosts(1));
  lose(b, {0, 2, 3}, start);
  CHECK(b.held());
  (void)b.connected(0, start + 9s);
  (void)b.connected(2, start + 9s);
  CHECK(b.held());  // or it would close its old round alone
  (void)b.heard(0, {host_phase::running, false, {50}}, start + 9s);
  (void)b.heard(2, {host_phase::running, false, {50}}, start + 9s);
  CHECK_FALSE(b.held());
  CHECK_FALSE(b.gone(0));
  CHECK_FALSE(b.gone(2));
  CHECK(b.gone(3));
}

TEST_CASE("of two halves the one with the first host goes on") {
  auto a = begun(four_hosts(0));
  lose(a, {2, 3}, start);
  CHECK_FALSE(a.held());
  auto d = begun(four_hosts(3));
  lose(d, {0, 1}, start);
  CHECK(d.held());
}

TEST_CASE("too few wait so long, and say for whom, before they give up") {
  auto a = begun(four_hosts(0));
  lose(a, {1, 2}, start);
  CHECK_FALSE(a.held());
  (void)a.lost(3, start + 10s);
  const auto told = a.wake(start + 12500ms);
  REQUIRE(told.size() == 1);
  CHECK(told[0].hosts == "b, c, d");
  CHECK(told[0].what ==
        "needed to continue; waiting 60 s at most; then the run ends with the result so far");
  CHECK(a.held());
  CHECK(a.next_deadline() == start + 72500ms);
  (void)a.wake(start + 72s);
  CHECK(a.given_up().empty());
  (void)a.wake(start + 72500ms);
  CHECK(a.given_up() == "cannot continue without b, c, d, gone for 60 s");
}

TEST_CASE("those who have said goodbye are no longer counted") {
  auto a = begun(four_hosts(3));
  for (const std::size_t host : {0, 1, 2}) {
    (void)a.heard(host, {host_phase::leaving, false, {10}}, start);
    CHECK(a.gone(host));
    (void)a.lost(host, start);
    CHECK_FALSE(a.held());
  }
  CHECK_FALSE(a.next_deadline());
}

TEST_CASE("where nodes vote, so many must be there as decide") {
  auto o = four_hosts(0);
  o.voters_min = 6;
  auto a = begun(o);
  (void)a.heard(3, {host_phase::leaving, false, {10}}, start);
  CHECK_FALSE(a.held());
  (void)a.heard(2, {host_phase::leaving, false, {10}}, start);
  CHECK(a.given_up() == "cannot continue without c, d, gone permanently");
  CHECK_FALSE(a.finished_elsewhere());

  auto late = begun(o);
  (void)late.heard(1, {host_phase::finished, false, {10}}, start);
  (void)late.heard(3, {host_phase::leaving, false, {10}}, start);
  (void)late.heard(2, {host_phase::leaving, false, {10}}, start);
  CHECK(late.finished_elsewhere());
}

TEST_CASE("a member of a tree goes on as long as the host above it is there") {
  auto o = four_hosts(3);
  o.above[0] = true;
  auto d = begun(o);
  lose(d, {1, 2}, start);
  CHECK_FALSE(d.held());
  (void)d.lost(0, start + 5s);
  const auto told = d.wake(start + 7500ms);
  CHECK(d.held());
  REQUIRE(told.size() == 1);
  CHECK(told[0].hosts == "a");
  (void)d.connected(0, start + 9s);
  (void)d.heard(0, {host_phase::running, false, {10}}, start + 9s);
  CHECK_FALSE(d.held());
}

TEST_CASE("a small quorum and asynchronous rounds let parts go on by themselves") {
  auto o = four_hosts(3);
  o.quorum = 0.25;
  auto d = begun(o);
  lose(d, {0, 1, 2}, start);
  CHECK_FALSE(d.held());
  o.quorum = 1;
  o.waits = false;
  auto async = begun(o);
  lose(async, {0, 1, 2}, start);
  CHECK_FALSE(async.held());
}

TEST_CASE("a leaf of an asynchronous star gives up when the root stays away") {
  auto o = four_hosts(3);
  o.waits = false;
  o.above[0] = true;
  auto leaf = begun(o);
  lose(leaf, {0}, start);
  CHECK(leaf.given_up().empty());
  (void)leaf.wake(start + 2500ms + 60s);
  CHECK(leaf.given_up() == "cannot continue without a, gone for 60 s");
}

TEST_CASE("a host that is done goes without a word, and nobody is told after the end") {
  auto a = begun(four_hosts(0));
  (void)a.heard(1, {host_phase::finished, false, {10}}, start);
  CHECK_FALSE(a.gone(1));  // it still answers
  (void)a.lost(1, start);
  CHECK(a.gone(1));
  a.finish();
  CHECK(a.lost(2, start).empty());
  CHECK_FALSE(a.gone(2));
  CHECK_FALSE(a.next_deadline());
}

TEST_CASE("a free seat is missed by nobody, counts for no majority, and may be taken any time") {
  auto o = four_hosts(0);
  o.seats = {false, false, true, true};
  attendance here(o);
  (void)here.connected(1, start);
  CHECK(here.begin(start).empty());
  CHECK((here.gone(2) && here.gone(3) && !here.gone(1)));
  CHECK_FALSE(here.held());
  here.closed({10});
  CHECK(here.connected(2, start).empty());
  CHECK(here.gone(2));
  const auto news = here.heard(2, {host_phase::running, false, {10}}, start);
  REQUIRE(news.size() == 1);
  CHECK((news[0].hosts == "c" && news[0].what == "has joined"));
  CHECK_FALSE(here.gone(2));
  const auto left = here.heard(2, {host_phase::leaving, false, {12}}, start);
  REQUIRE(left.size() == 1);
  CHECK(here.gone(2));
  CHECK_FALSE(here.held());
}

TEST_CASE("a guest joins the first time, and is back after that; another on its seat joins") {
  auto o = four_hosts(0);
  o.seats = {false, false, false, true};
  o.speaks_with = {false, false, false, true};
  attendance a(o);
  CHECK(a.begin(start).empty());
  const auto visit = [&] {
    (void)a.connected(3, start);
    const auto told = a.heard(3, {host_phase::running, false, {}}, start);
    lose(a, {3}, start);
    return told.at(0).what;
  };
  CHECK(visit() == "has joined");
  CHECK(visit() == "is back");
  a.replace_guest(3);
  CHECK(visit() == "has joined");
}

TEST_CASE("nobody waits for a rejected host, or calls it unreachable") {
  auto a = begun(four_hosts(0));
  CHECK(a.rejected(1, start).empty());
  CHECK(a.lost(1, start).empty());
  CHECK(a.gone(1));
  CHECK(a.wake(start + 9s).empty());
}

TEST_CASE("a host that is rejected before the run is gone only once that begins") {
  attendance a(four_hosts(0));
  (void)a.connected(2, start);
  (void)a.connected(3, start);
  CHECK(a.rejected(1, start).empty());
  CHECK_FALSE(a.gone(1));
  CHECK(a.begin(start).empty());
  CHECK(a.gone(1));
}
