#include "actors/core/link/slow_transfers.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace std::chrono_literals;

namespace {

messages::letter call_to(std::uint32_t node, std::uint64_t round, float value = 1) {
  messages::tensor model(3);
  model.mutate()[2] = value;
  return {{9}, {node}, messages::start_round{{round}, model}};
}

}  // namespace

TEST_CASE("slow transfers: only an equal message that is under way is a repetition") {
  actors::slow_transfers link;
  CHECK(link.add(call_to(0, 1), 1s, 10s));
  CHECK(link.repeats(call_to(0, 1), 10s));
  CHECK_FALSE(link.repeats(call_to(0, 1), 11s));
  for (const auto& other : {call_to(1, 1), call_to(0, 2), call_to(0, 1, 2)})
    CHECK_FALSE(link.repeats(other, 2s));
  CHECK(link.add(call_to(0, 2), 2s, 19s));
  CHECK(link.repeats(call_to(0, 1), 3s));
}

TEST_CASE("slow transfers: the copies for a dead receiver stop holding the deadline") {
  actors::slow_transfers link;
  auto now = 0s;
  for (std::uint64_t i = 0; i < actors::slow_transfers::copies_max; ++i, now += 5s)
    CHECK(link.add(call_to(0, 1), now, 5s));
  CHECK_FALSE(link.add(call_to(0, 1), now, 5s));
  CHECK(link.repeats(call_to(0, 1), now + 1s));
  CHECK(link.add(call_to(0, 2), now + 5s, 5s));
}

TEST_CASE("slow transfers: quick messages, heartbeats and late terms hold no deadline") {
  actors::slow_transfers link;
  CHECK_FALSE(link.add(call_to(0, 1), 0s, 199ms));
  CHECK_FALSE(link.repeats(call_to(0, 1), 1ms));
  CHECK_FALSE(link.add({{0}, {1}, messages::heartbeat{{1}}}, 0s, 5s));
  CHECK(link.add({{0}, {1}, messages::vote{{1}, {15}, {}}}, 0s, 5s));
  CHECK_FALSE(link.add({{0}, {1}, messages::vote{{1}, {16}, {}}}, 0s, 5s));
}
