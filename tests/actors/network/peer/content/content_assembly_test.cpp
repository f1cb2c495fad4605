#include "actors/network/peer/content/content_assembly.hpp"

#include <doctest/doctest.h>

#include "tests/actors/network/peer/peer_network.hpp"

using namespace starling;
using namespace starling::actors;
using namespace peer_testing;
using namespace std::chrono_literals;

namespace {

messages::content_manifest manifest_of(const put_content& item) {
  return {1, item.id, item.bytes.size(), chunk_digests_of(item.bytes)};
}

}  // namespace

TEST_CASE("an item is assembled from its chunks in reverse order") {
  for (const std::size_t size : {0U, 1U, 32'767U, 32'768U, 32'769U, 100'000U}) {
    const auto item = random_item(size);
    REQUIRE(is_well_formed(manifest_of(item)));
    content_assembly assembly(manifest_of(item));
    std::uint32_t chunks = 0;
    while (assembly.request_next()) ++chunks;
    CHECK(chunks == (size + 32'767) / 32'768);
    while (chunks-- > 0) {
      CHECK_FALSE(assembly.is_complete());
      CHECK(assembly.add(chunks, content_chunk_of(item.bytes, chunks).bytes()));
    }
    REQUIRE(assembly.is_complete());
    CHECK((assembly.verified() == item.bytes));
  }
}

TEST_CASE("only chunks that were released and are missing are requested again") {
  const auto item = random_item(100'000);
  content_assembly assembly(manifest_of(item));
  while (assembly.request_next()) continue;
  CHECK_FALSE(assembly.add(1, content_chunk_of(item.bytes, 0).bytes()));
  CHECK(assembly.add(1, content_chunk_of(item.bytes, 1).bytes()));
  assembly.release(2);
  CHECK(assembly.request_next() == 2U);
  assembly.release_all();
  CHECK(assembly.request_next() == 0U);
  CHECK(assembly.request_next() == 2U);
}

TEST_CASE("a manifest whose digests do not fit its size is malformed") {
  auto manifest = manifest_of(random_item(100'000));
  for (const std::uint64_t size : {std::uint64_t{0}, std::uint64_t{200'000}, ~std::uint64_t{0}}) {
    manifest.size = size;
    CHECK_FALSE(is_well_formed(manifest));
  }
}
