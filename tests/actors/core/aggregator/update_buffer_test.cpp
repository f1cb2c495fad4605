#include "actors/core/aggregator/update_buffer.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("a buffer holds changes, shortened by their staleness, and one for each member") {
  const auto one = [](float x) { return messages::tensor(std::vector{x}); };
  swarm_options o;
  o.rounds.staleness_max = 1;
  o.rounds.staleness_exponent = 1;
  actors::update_buffer buffer(o);
  buffer.publish({1}, one(0));
  buffer.publish({4}, one(10));
  buffer.publish({7}, one(100));
  CHECK_FALSE(buffer.called_with({3}));
  buffer.add({{5}, one(14), {1}}, buffer.called_with({6}).value());
  buffer.add({{2}, one(101), {1}}, buffer.called_with({7}).value());
  buffer.add({{2}, one(109), {1}}, buffer.called_with({9}).value());
  CHECK(buffer.answers() == 3);
  const auto all = buffer.take();
  REQUIRE(all.size() == 2);
  CHECK(all[0].parameters == one(105));
  CHECK(all[1].parameters == one(102));
  CHECK(buffer.members() == 0);
}
