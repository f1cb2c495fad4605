#include "deploy/server/live/swarm_view.hpp"

#include <doctest/doctest.h>

TEST_CASE("who never counts is kept out, and not those whom a rule picks in turns") {
  starling::deploy::swarm_view view;
  for (std::uint64_t number = 1; number <= 5000; ++number) {
    starling::round_report round;
    round.round = number;
    round.counted.assign(100, {0, 0.01});
    round.counted[1 + number % 99].share = 1;
    round.counted.emplace_back();
    view.closed(round);
  }
  std::string states;
  for (std::size_t i = 0; i < view.nodes.size(); ++i) states += *view.state_of(i);
  CHECK(states == 'k' + std::string(99, 't') + 'g');
  CHECK(view.known.result.per_round.size() <= view.rounds_kept);
}

TEST_CASE("on a host a small site is there, a seat is free, and each node has its host's name") {
  using enum starling::host_state;
  starling::deploy::swarm_view view;
  auto& all = view.known.result;
  all.nodes = view.host_count = 6;
  for (const char* name : {"ant", "small", "far", "lost", "bad", "guest"}) {
    all.groups.push_back({name, all.groups.size(), 1});
  }
  for (std::uint64_t number = 1; number <= 100; ++number) {
    starling::round_report round;
    round.round = number;
    round.counted = {{0.95, 0.5, 0.95}, {0.05, 0.5, 0.05}};
    round.hosts = {self, connected, connected, disconnected, banned, free_seat};
    view.closed(round);
  }
  std::string shown;
  for (const auto& one : view.members()) {
    shown.append(one["host"].get<std::string>())
        .append(" ")
        .append(one["state"].get<std::string>())
        .append(", ");
  }
  CHECK(shown == "ant there, small there, far connected, lost gone, bad banned, guest free, ");
}
