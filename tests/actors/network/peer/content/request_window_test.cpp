#include "actors/network/peer/content/request_window.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::actors;
using namespace std::chrono_literals;

namespace {

struct window_fixture {
  /// Requests chunks until the window is full, and returns how many.
  std::size_t fill() {
    std::size_t added = 0;
    for (; window.has_room(); ++added) window.add({++last, {}, 0, now});
    return added;
  }
  void answer_all_after(messages::duration round_trip) {
    now += round_trip;
    while (answered < last) REQUIRE(window.on_chunk(++answered, now));
  }

  request_window window;
  messages::time_point now{};
  std::uint64_t last = 0;
  std::uint64_t answered = 0;
};

}  // namespace

TEST_CASE_FIXTURE(window_fixture, "the request window doubles, and shrinks when answers queue") {
  for (const std::size_t expected : {4U, 8U, 16U, 32U, 64U, 64U}) {
    CHECK(fill() == expected);
    answer_all_after(50ms);
  }
  fill();
  answer_all_after(1s);
  CHECK(fill() == request_window::chunks_min);
}

TEST_CASE_FIXTURE(window_fixture, "a chunk request is lost once three later ones are answered") {
  fill();
  window.on_chunk(2, now);
  window.on_chunk(3, now);
  CHECK(window.take_overtaken().empty());
  window.on_chunk(4, now);
  CHECK(window.take_overtaken().at(0).number == 1);
  CHECK_FALSE(window.on_chunk(1, now));
  CHECK_FALSE(window.probe_deadline());
}

TEST_CASE_FIXTURE(window_fixture, "time only causes probes; a reply marks earlier requests lost") {
  fill();
  answer_all_after(2s);
  const auto requests = fill();
  for (const auto wait : {4s, 1s, 1s}) {
    now += wait;
    CHECK(window.probe_deadline() == now);
    window.on_probe_sent(now);
    CHECK(window.is_open(last));
  }
  window.add({last + 2, {}, 0, now});
  CHECK(window.on_probe_reply(last + 1).size() == requests);
  CHECK(window.is_open(last + 2));
}
