#include "messages/types/storage/block_pool.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace {

using starling::messages::block_pool;

constexpr std::size_t mib = std::size_t{1} << 20U;

TEST_CASE("a freed block serves the next request of nearly its size") {
  block_pool pool;
  void* first = pool.take(2 * mib + 64);
  CHECK(reinterpret_cast<std::uintptr_t>(first) % block_pool::alignment == 0);
  pool.give(first, 2 * mib + 64);
  void* larger = pool.take(3 * mib);
  CHECK(larger != first);
  CHECK(pool.take(2 * mib + 4096) == first);
  CHECK(pool.held() == 0);
  pool.give(first, 2 * mib + 4096);
  pool.give(larger, 3 * mib);
}

TEST_CASE("the oldest blocks make room in the pool, but not for one above its limit") {
  block_pool pool;
  pool.resize(5 * mib);
  void* oldest = pool.take(2 * mib);
  void* middle = pool.take(mib);
  void* newest = pool.take(3 * mib);
  pool.give(oldest, 2 * mib);
  pool.give(middle, mib);
  pool.give(newest, 3 * mib);
  CHECK(pool.held() == 4 * mib);
  pool.give(pool.take(6 * mib), 6 * mib);
  CHECK(pool.held() == 4 * mib);
  pool.resize(3 * mib);
  CHECK(pool.held() == 3 * mib);
}

TEST_CASE("the pool gives advice when it allocates and when it frees, not when it reuses") {
  static int allocated = 0;
  static int freed = 0;
  allocated = freed = 0;
  block_pool pool;
  pool.advise({[](void*, std::size_t) { ++allocated; }, [](void*, std::size_t) { ++freed; }});
  for (int i = 0; i < 3; ++i) pool.give(pool.take(mib), mib);
  CHECK(allocated == 1);
  CHECK(freed == 0);
  pool.resize(0);
  CHECK(freed == 1);
}

}  // namespace
