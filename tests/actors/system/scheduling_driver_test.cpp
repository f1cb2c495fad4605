#include "actors/system/scheduling_driver.hpp"

#include <thread>

#include <doctest/doctest.h>

TEST_CASE("batch scheduling applies to the calling thread alone") {
  const int before = ::sched_getscheduler(0);
  int inside = -1;
  std::thread([&] {
    starling::actors::schedule_as_batch_work();
    inside = ::sched_getscheduler(0);
  }).join();
  CHECK(inside == (before == SCHED_OTHER ? SCHED_BATCH : before));
  CHECK(::sched_getscheduler(0) == before);
}
