#include "actors/network/host/bulk/tensor_cache.hpp"

#include <doctest/doctest.h>

#include "actors/network/host/bulk/bulk_tensor.hpp"
#include "tests/actors/network/host/bulk/bulk_letters.hpp"

namespace {

using namespace starling;
using namespace bulk_letters;

messages::outline outline_of(const messages::tensor& whole) {
  return {update({}), false, whole.size(), 0, actors::chunk_names(whole)};
}

TEST_CASE("the cache keeps the latest tensors whatever their size, and others while they fit") {
  const std::vector all{large(100, 1), large(100, 2), large(100, 3), large(1000, 4)};
  actors::tensor_cache cache({.bytes_max = 1200, .tensors_min = 2});
  for (std::size_t i = 0; i < 3; ++i) cache.add({actors::chunk_names(all[i]), all[i]});
  CHECK(cache.bytes() == 1200);
  CHECK(cache.find(outline_of(all[0]))->same_storage(all[0]));
  cache.add({actors::chunk_names(all[3]), all[3]});
  CHECK(cache.bytes() == 4400);
  CHECK(cache.find(outline_of(all[0])));
  CHECK_FALSE(cache.find(outline_of(all[2])));
}

TEST_CASE("a cached chunk is a view, and a tensor that differs from its names has none") {
  const auto whole = large(messages::chunk_max / 4 + 5);
  const auto names = actors::chunk_names(whole);
  actors::tensor_cache cache({});
  cache.add({names, whole});
  CHECK(cache.chunk(names[1]).bytes().data() == &whole.bytes()[messages::chunk_max]);
  CHECK(cache.chunk(names[1]).size() == 20);
  cache.add({names, whole, {}, false});
  CHECK(cache.chunk(names[1]).empty());
}

}  // namespace
