#include "actors/core/device/batch_window.hpp"

#include <doctest/doctest.h>

using namespace std::chrono_literals;
using starling::actors::batch_window;

TEST_CASE("a batch begins when it is complete, or when no node has come for a while") {
  const starling::messages::time_point start(1h);
  batch_window window;
  window.note_arrival(start);
  CHECK(window.begins_at(true) == start);
  window.note_arrival(start + 5ms);
  CHECK(window.begins_at(false) == start + 5ms + batch_window::patience_max);
}

TEST_CASE("a node that stays away costs each later batch at most the time of one") {
  const starling::messages::time_point start(1h);
  batch_window window;
  window.note_arrival(start);
  window.note_batch(false, 3ms);
  CHECK(window.begins_at(false) == start + 3ms);
  window.note_batch(false, 1min);
  CHECK(window.begins_at(false) == start + batch_window::patience_max);
  window.note_batch(true, 3ms);
  CHECK(window.begins_at(false) == start + batch_window::patience_max);
}
