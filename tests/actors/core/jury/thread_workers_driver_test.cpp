#include "actors/core/jury/thread_workers_driver.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <thread>
#include <vector>

namespace {

using starling::actors::thread_workers;

TEST_CASE("each part is done once, however many threads there are") {
  for (const std::size_t threads : {1U, 2U, 5U}) {
    for (const std::size_t count : {0U, 1U, 3U, 100U}) {
      std::vector<std::atomic<int>> done(count);
      thread_workers(threads).each(count, [&](std::size_t part) { ++done[part]; });
      for (const auto& times : done) CHECK(times == 1);
    }
  }
}

TEST_CASE("threads work at the same time") {
  std::atomic<int> arrived = 0;
  // Each part ends once both have begun: with one thread the first would never end.
  thread_workers(2).each(2, [&](std::size_t) {
    ++arrived;
    arrived.notify_all();
    for (int seen = arrived; seen < 2; seen = arrived) arrived.wait(seen);
  });
  CHECK(arrived == 2);
}

TEST_CASE("who asks at the same time shares the threads, and finds its own parts done") {
  const thread_workers shared(3);
  std::atomic<int> undone = 0;
  const auto ask = [&] {
    for (int call = 0; call < 500; ++call) {
      std::vector<int> done(8);
      shared.each(done.size(), [&](std::size_t part) { ++done[part]; });
      for (const int times : done) undone += times != 1 ? 1 : 0;
    }
  };
  std::vector<std::jthread> callers;
  for (int i = 0; i < 3; ++i) callers.emplace_back(ask);
  callers.clear();
  CHECK(undone == 0);
}

}  // namespace
