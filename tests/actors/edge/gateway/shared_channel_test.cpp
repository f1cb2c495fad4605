#include <doctest/doctest.h>

#include "tests/actors/edge/gateway/test_channel.hpp"

using namespace starling;
using namespace std::chrono_literals;

namespace {

/// Returns how long the round took, or `limit`. A neighbour trains without a break meanwhile.
messages::duration run_round(test_channel& channel, test_channel::gateway& own,
                             messages::duration limit, test_channel::gateway* neighbour = nullptr) {
  const auto start = channel.now;
  channel.begin_round(own);
  while (!own.has_all_updates() && channel.now < start + limit) {
    if (neighbour != nullptr && neighbour->has_all_updates()) channel.begin_round(*neighbour);
    channel.step(start + limit);
  }
  return channel.now - start;
}

bool is_silent(const test_channel::gateway& own, std::size_t board) {
  return own.channels.at(0).reports().at(board).is_silent;
}

}  // namespace

TEST_CASE("two gateways whose packets collide do not keep each other from their boards") {
  for (const unsigned char their_boards : std::array<unsigned char, 2>{1, 4}) {
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
      CAPTURE(seed);
      test_channel channel(seed);
      channel.loss = 0.03;
      auto& own = channel.add_gateway(4);
      auto& neighbour = channel.add_gateway(their_boards);
      // Alone, the first round takes half a minute.
      for (int round = 0; round < 3; ++round)
        REQUIRE(run_round(channel, own, 3min, &neighbour) < 3min);
      CHECK(neighbour.round > 1);
    }
  }
}

TEST_CASE("after an outage, no board is left to wait once another has answered") {
  for (const auto outage : {30s, 60s, 120s, 600s}) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      CAPTURE(outage.count());
      CAPTURE(seed);
      test_channel channel(seed);
      channel.loss = 0.03;
      auto& own = channel.add_gateway(4);
      run_round(channel, own, 1h);
      channel.dead_until = channel.now + outage;
      REQUIRE(run_round(channel, own, 1h) < 1h);
      // A round takes a quarter of a minute.
      const auto [first, last] = std::ranges::minmax(own.updated);
      CHECK(last.value_or(24h) - first.value_or(0h) < 30s);
    }
  }
}

TEST_CASE("a board that is off is silent after four minutes, and stays so across a short outage") {
  test_channel channel(1);
  auto& own = channel.add_gateway(2);
  run_round(channel, own, 1h);
  own.boards[1]->is_off = true;
  run_round(channel, own, 3min);
  CHECK(!is_silent(own, 1));
  run_round(channel, own, 1min);
  CHECK(is_silent(own, 1));

  channel.dead_until = channel.now + 1min;
  run_round(channel, own, 2min);
  CHECK(own.updated[0].has_value());
  CHECK(is_silent(own, 1));
}
