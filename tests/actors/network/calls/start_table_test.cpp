#include "actors/network/calls/start_table.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/calls/simulated_hosts.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::actors::simulated;

namespace {

/// c is behind the gateway b, and d is a seat.
start_table table_at(std::size_t here) {
  auto hosts = hosts_with({1, 1, 1, 1}).hosts.list;
  hosts[2].gateway = "b";
  hosts[3].peer = "invited by a";
  return {hosts, here};
}

TEST_CASE("a host speaks for itself, and a gateway also for those behind it") {
  auto table = table_at(0);
  CHECK(table.update(1, {{{1, start_phase::waiting}, {2, start_phase::waiting, true}}}));
  CHECK(table.first_offer() == 2);
  for (const std::uint32_t host : {0U, 1U, 2U, 4U}) {
    CHECK_FALSE(table.update(3, {{{host, start_phase::done}}}));
  }
  CHECK_FALSE(table.update(1, {{{.host = 1, .phase = start_phase::done, .source = 5}}}));
  CHECK_FALSE(table.decided());
  table.mark(1, start_phase::unknown);
  CHECK(table.absent() == std::vector<std::size_t>{1, 2});
}

TEST_CASE("a gateway passes on its leaves' entries to others, and all entries to its leaves") {
  CHECK(table_at(1).state_for(0).entries.size() == 2);
  CHECK(table_at(1).state_for(2).entries.size() == 3);
  CHECK(table_at(2).state_for(1).entries.size() == 1);
  CHECK(table_at(2).route(0) == 1);
}

TEST_CASE("a guest is no source and decides nothing") {
  auto table = table_at(0);
  REQUIRE(table.update(3, {{{3, start_phase::done, true, true, 3}}}));
  CHECK(table.first_offer() == 4);
  CHECK_FALSE(table.decided());
  CHECK_FALSE(table.any_overdue());
}

}  // namespace
