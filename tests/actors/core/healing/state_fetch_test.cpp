#include "actors/core/healing/state_fetch.hpp"

#include <array>
#include <limits>

#include <doctest/doctest.h>

using namespace starling;
using namespace std::chrono_literals;
using actors::state_fetch;
using messages::node_id;

namespace {

constexpr messages::time_point fetch_start{};

messages::model_snapshot offered_state(std::uint64_t round, float value) {
  return {{round}, messages::tensor(std::span<const float>(std::array{value, -value}))};
}

state_fetch fetch_against(std::size_t liars) {
  return {{.first = {3},
           .last = {30},
           .liars = liars,
           .wanted = 2 * liars + 1,
           .like = offered_state(0, 0).model,
           .patience = 2s},
          fetch_start};
}

state_fetch::surroundings four_holders() {
  return {.holders = {{1}, {2}, {3}, {4}}};
}

}  // namespace

TEST_CASE("a state fetch takes the median of 2 f + 1 states, and of their rounds") {
  auto fetch = fetch_against(1);
  CHECK(fetch.step(four_holders(), fetch_start) == std::vector<node_id>{{1}, {2}, {3}});
  fetch.hear({1}, offered_state(30, 1e9F));
  fetch.hear({2}, offered_state(8, 1));
  CHECK_FALSE(fetch.done());
  fetch.hear({3}, offered_state(9, 2));
  CHECK(fetch.state().value().round.value == 9);
  CHECK(fetch.state().value().model == offered_state(9, 2).model);
}

TEST_CASE("a state fetch takes the state that f + 1 nodes have alike") {
  auto fetch = fetch_against(1);
  static_cast<void>(fetch.step(four_holders(), fetch_start));
  fetch.hear({1}, offered_state(8, 1));
  fetch.hear({1}, offered_state(8, 1));
  fetch.hear({4}, offered_state(8, 1));  // nobody has asked it
  CHECK_FALSE(fetch.done());
  fetch.hear({2}, offered_state(8, 1));
  CHECK(fetch.state().value().model == offered_state(8, 1).model);
}

TEST_CASE("a state fetch asks another node for each unusable answer, and gives up after all") {
  auto fetch = fetch_against(1);
  static_cast<void>(fetch.step(four_holders(), fetch_start));
  fetch.hear({1}, offered_state(8, std::numeric_limits<float>::infinity()));
  CHECK(fetch.step(four_holders(), fetch_start) == std::vector<node_id>{{4}});
  fetch.hear({2}, offered_state(31, 1));
  fetch.hear({3}, {{8}, messages::tensor(3)});
  fetch.hear({4}, offered_state(8, 1));
  auto known = four_holders();
  known.held = true;
  CHECK(fetch.step(known, fetch_start + 1h).empty());
  CHECK_FALSE(fetch.done());
  CHECK(fetch.step(four_holders(), fetch_start + 1h).empty());
  CHECK(fetch.done());
  CHECK_FALSE(fetch.state());
  CHECK(fetch.furthest().value == 8);
}

TEST_CASE("a state fetch ends although all nodes stay silent") {
  auto fetch = fetch_against(0);
  std::size_t requests = 0;
  for (auto now = fetch_start; now < fetch_start + 20s; now = fetch.next_deadline()) {
    requests += fetch.step(four_holders(), now).size();
    if (fetch.done()) break;
  }
  CHECK(fetch.done());
  CHECK(requests == 16);
}
