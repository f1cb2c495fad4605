#include "actors/network/peer/content/content_cache.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

messages::content_id insert_item(content_cache& cache, std::size_t size, std::uint64_t seed,
                                 bool pin = false) {
  const auto item = random_item(size, seed);
  cache.insert_pinned(item.id, item.bytes);
  if (!pin) cache.unpin(item.id);
  return item.id;
}

}  // namespace

TEST_CASE("the content cache evicts the least recently used item") {
  content_cache cache({300});
  const auto a = insert_item(cache, 100, 1);
  const auto b = insert_item(cache, 100, 2);
  const auto c = insert_item(cache, 100, 3);
  CHECK(cache.find(a) != nullptr);
  insert_item(cache, 100, 4);
  CHECK(cache.find(b) == nullptr);
  CHECK(cache.find(a) != nullptr);
  CHECK(cache.find(c) != nullptr);
  CHECK(cache.bytes().value == 300);
}

TEST_CASE("a pinned item stays in the content cache until its last pin is gone") {
  content_cache cache({100});
  const auto a = insert_item(cache, 100, 1, true);
  insert_item(cache, 100, 1, true);
  const auto b = insert_item(cache, 100, 2, true);
  CHECK(cache.bytes().value == 200);
  CHECK(cache.unpin(a));
  CHECK(cache.find(a) != nullptr);
  CHECK(cache.unpin(a));
  CHECK(cache.find(a) == nullptr);
  CHECK(cache.unpin(b));
  CHECK_FALSE(cache.unpin(b));
  CHECK(cache.find(b) != nullptr);
}

TEST_CASE("an item larger than the content cache does not push out the others") {
  content_cache cache({300});
  const auto small = insert_item(cache, 100, 1);
  const auto large = insert_item(cache, 301, 2);
  CHECK(cache.find(large) == nullptr);
  CHECK(cache.find(small) != nullptr);
}

TEST_CASE("the content cache holds a limited number of tiny items") {
  content_cache cache({1U << 30U});
  for (std::size_t seed = 0; seed < cached_items_max + 5; ++seed) insert_item(cache, 8, seed);
  CHECK(cache.items() == cached_items_max);
}
