#include "actors/network/peer/host/event_queue.hpp"

#include <doctest/doctest.h>

using namespace starling::actors;

namespace {

peer_event message_of_size(std::size_t size) {
  return message_received{{1}, {}, std::vector<std::byte>(size)};
}

std::string describe_next(peer_event_queue& queue) {
  const auto event = queue.pop().value();
  if (const auto* warning = std::get_if<peer_warning>(&event)) return warning->text;
  return std::to_string(std::get<message_received>(event).payload.size());
}

}  // namespace

TEST_CASE("events that do not fit are dropped, and a warning stands in their place") {
  peer_event_queue queue({2 * peer_event_queue::event_overhead + 3});
  for (const std::size_t size : {1U, 2U, 3U, 4U}) queue.push(message_of_size(size));
  CHECK(describe_next(queue) == "1");
  queue.push(message_of_size(0));
  CHECK(describe_next(queue) == "2");
  CHECK(describe_next(queue) == "events were not read in time; dropped: 2");
  CHECK(describe_next(queue) == "0");
  CHECK(queue.empty());
  CHECK_FALSE(queue.pop());
}

TEST_CASE("an empty queue takes a large event, and the last loss is reported, too") {
  peer_event_queue queue({1});
  for (int i = 0; i < 2; ++i) queue.push(message_of_size(9));
  CHECK(describe_next(queue) == "9");
  CHECK_FALSE(queue.empty());
  CHECK(describe_next(queue) == "events were not read in time; dropped: 1");
}
