#include "actors/network/host/bulk/chunk_store.hpp"

#include <doctest/doctest.h>

#include "tests/messages/types/shared.hpp"

namespace {

using namespace starling;

messages::shared_bytes bytes(std::size_t size, std::uint8_t value) {
  return messages::testing::shared(std::vector<std::uint8_t>(size, value));
}

messages::chunk_name name(std::uint8_t n) {
  messages::chunk_name c;
  c.value[0] = std::byte{n};
  return c;
}

TEST_CASE("the least recently used chunks make room for a new one") {
  actors::chunk_store store(30);
  for (std::uint8_t n = 0; n < 3; ++n) store.put(name(n), bytes(10, n));
  CHECK(store.bytes() == 30);
  REQUIRE(store.find(name(0)) != nullptr);
  store.put(name(3), bytes(5, 3));
  CHECK(store.bytes() == 25);
  CHECK_FALSE(store.contains(name(1)));
  CHECK(store.contains(name(0)));
  CHECK(*store.find(name(3)) == bytes(5, 3));
}

TEST_CASE("what is here already, or larger than all that is kept, changes nothing") {
  actors::chunk_store store(30);
  store.put(name(1), bytes(10, 1));
  store.put(name(1), bytes(10, 1));
  CHECK(store.bytes() == 10);
  store.put(name(2), bytes(31, 2));
  CHECK(store.bytes() == 10);
  CHECK(store.find(name(2)) == nullptr);
}

}  // namespace
