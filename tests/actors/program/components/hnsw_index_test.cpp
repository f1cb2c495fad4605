#include <memory>
#include <stdexcept>

#include <doctest/doctest.h>

#include "actors/program/components/bundled_components.hpp"
#include "actors/program/roles/roles.hpp"
#include "messages/types/random.hpp"

using namespace starling;

namespace {

using numbers = std::vector<float>;
using scored_keys = std::vector<std::pair<std::int64_t, float>>;

struct small_index {
  /// With one candidate the graph misses neighbours, so the results show its structure.
  explicit small_index(double memory_bytes_max = 1e9)
      : made(programs::hnsw_index_type().make(
            {.settings = {{"exact_max", "10"}, {"candidates", "1"}},
             .memory_bytes_max = memory_bytes_max})),
        index(dynamic_cast<programs::index_component&>(*made)) {}

  scored_keys search(const numbers& query, std::size_t count) {
    scored_keys found;
    for (const auto& match : index.search(query, count)) found.emplace_back(match.key, match.score);
    return found;
  }

  std::unique_ptr<programs::component> made;
  programs::index_component& index;
};

}  // namespace

TEST_CASE("the HNSW index replaces and removes vectors, and orders equal scores by key") {
  small_index one;
  CHECK(one.search({1, 0}, 3).empty());
  one.index.add(256, numbers{1, 0});
  one.index.add(1, numbers{2, 0});
  one.index.add(7, numbers{-1, 0});
  one.index.add(7, numbers{0, 1});
  CHECK_THROWS_AS(one.index.add(7, numbers{0, 0}), std::runtime_error);
  CHECK_THROWS_AS(one.index.add(7, numbers{1, 2, 3}), std::runtime_error);
  CHECK_THROWS_AS(one.index.add(7, numbers{}), std::runtime_error);
  CHECK_THROWS_AS(one.search({1}, 1), std::runtime_error);
  CHECK(one.search({1, 0}, 5) == scored_keys{{1, 1.0F}, {256, 1.0F}, {7, 0.0F}});
  one.index.remove(1);
  one.index.remove(99);
  CHECK(one.search({1, 0}, 5) == scored_keys{{256, 1.0F}, {7, 0.0F}});
  CHECK_THROWS_AS(small_index(100).index.add(1, numbers{1, 0}), std::runtime_error);
}

TEST_CASE("a restored HNSW index finds what the saved one finds") {
  messages::random_source random(3);
  const auto direction = [&] {
    numbers vector(32);
    for (float& x : vector) x = static_cast<float>(random.normal());
    return vector;
  };
  small_index first;
  for (int step = 0; step < 500; ++step) {
    first.index.add(static_cast<std::int64_t>(random.below(200)), direction());
    if (step % 5 == 0) first.index.remove(static_cast<std::int64_t>(random.below(200)));
    if (step % 50 == 0) first.search(direction(), 1);
  }
  optimizers::state written;
  REQUIRE(first.index.exchange(written));
  optimizers::state read(written.written());
  small_index second;
  REQUIRE((second.index.exchange(read) && !read.broken()));
  for (std::int64_t key = 1000; key < 1050; ++key) {
    const auto vector = direction();
    CHECK(first.search(vector, 2) == second.search(vector, 2));
    first.index.add(key, vector);
    second.index.add(key, vector);
  }
}
