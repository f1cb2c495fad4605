#include "optimizers/vectors/vector_store.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <numeric>
#include <stdexcept>

#include <doctest/doctest.h>

#include "messages/types/random.hpp"
#include "optimizers/vectors/code_products.hpp"
#include "optimizers/vectors/vector_code.hpp"

using namespace starling;
using optimizers::vector_store;

namespace {

using numbers = std::vector<float>;
using ids = std::vector<std::size_t>;

optimizers::vector_key key(std::size_t id) {
  optimizers::vector_key bytes{};
  std::memcpy(bytes.data(), &id, sizeof id);
  return bytes;
}

std::size_t id_of(const optimizers::vector_key& bytes) {
  std::size_t id = 0;
  std::memcpy(&id, bytes.data(), sizeof id);
  return id;
}

double dot(const numbers& a, const numbers& b) {
  return std::inner_product(a.begin(), a.end(), b.begin(), 0.0);
}

std::vector<numbers> directions(std::size_t count, std::size_t dimension, std::uint64_t seed) {
  messages::random_source random(seed);
  std::vector<numbers> all(count, numbers(dimension));
  for (auto& one : all) {
    for (float& x : one) x = static_cast<float>(random.normal());
    const auto length = static_cast<float>(std::sqrt(dot(one, one)));
    for (float& x : one) x /= length;
  }
  return all;
}

/// Entry i belongs to author i % 3.
void fill(vector_store& store, const std::vector<numbers>& all) {
  for (std::size_t i = 0; i < all.size(); ++i) REQUIRE(*store.add(key(i), key(i % 3), all[i]));
}

ids search(vector_store& store, const numbers& vector, const optimizers::vector_query& query) {
  ids found;
  const auto matches = store.search(vector, query);
  for (const auto& match : *matches) found.push_back(id_of(match.key));
  return found;
}

ids nearest(const std::vector<numbers>& all, const numbers& vector, std::size_t count) {
  std::vector<double> cosines(all.size());
  std::ranges::transform(all, cosines.begin(), [&](const auto& one) { return dot(one, vector); });
  ids order(all.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::sort(order, [&](auto a, auto b) { return cosines[a] > cosines[b]; });
  order.resize(count);
  return order;
}

/// Compared with the exact search of the same store.
double recall(vector_store& store, optimizers::vector_query query) {
  std::ptrdiff_t hits = 0;
  for (const auto& vector : directions(30, store.dimension(), 99)) {
    query.exact = false;
    const auto found = search(store, vector, query);
    query.exact = true;
    for (const auto id : search(store, vector, query)) hits += std::ranges::count(found, id);
  }
  return static_cast<double>(hits) / static_cast<double>(30 * query.count);
}

}  // namespace

TEST_CASE("the packed product equals the sum over the fields of each byte") {
  messages::random_source random(1);
  std::vector<std::uint8_t> code(48);
  std::vector<std::int16_t> query(8 * code.size());
  for (auto& byte : code) byte = static_cast<std::uint8_t>(random());
  for (auto& number : query) number = static_cast<std::int16_t>(random.uniform(-2000, 2000));
  for (const unsigned bits : {8U, 4U, 1U}) {
    int expected = 0;
    for (std::size_t i = 0; i < code.size() * 8 / bits; ++i) {
      expected += query[i] * ((code[i % 48] >> (i / 48 * bits)) & ((1 << bits) - 1));
    }
    CHECK(optimizers::packed_product(query.data(), code.data(), code.size(), bits) == expected);
  }
}

TEST_CASE("the rotation keeps inner products and spreads a single number, in any dimension") {
  for (const std::size_t dimension : {1U, 2U, 3U, 64U, 65U, 127U, 384U}) {
    const optimizers::random_rotation rotate(dimension, 5);
    const auto pair = directions(2, dimension, 2);
    CHECK(dot(rotate(pair[0]), rotate(pair[1])) == doctest::Approx(dot(pair[0], pair[1])));
    numbers axis(dimension);
    axis[0] = 1;
    // Five standard deviations of a number of a random direction.
    for (const float x : rotate(axis)) CHECK(std::abs(x) < 5 / std::sqrt(dimension));
  }
}

TEST_CASE("codes of every precision estimate a cosine without bias") {
  constexpr std::size_t dimension = 200;
  const auto all = directions(200, dimension, 3);
  // Bounds on the root mean square error: about 1.5 times that of an ideal scalar quantiser.
  for (const auto& precision : {std::pair{16U, 5e-5}, {8U, 6e-4}, {4U, 9e-3}, {1U, 6e-2}}) {
    double sum = 0;
    double squares = 0;
    for (std::size_t i = 0; i < all.size(); i += 2) {
      numbers query(dimension);
      for (std::size_t k = 0; k < dimension; ++k) query[k] = 0.7F * (all[i][k] + all[i + 1][k]);
      const optimizers::vector_code code(all[i], precision.first);
      const double error = code.cosine(optimizers::code_query(query)) - dot(query, all[i]);
      sum += error;
      squares += error * error;
      CHECK(dot(code.decode(dimension), all[i]) > 0.7);
    }
    CHECK(std::sqrt(squares / 100) < precision.second);
    CHECK(std::abs(sum / 100) < precision.second / 3);
  }
}

TEST_CASE("the head of a long code rules out distant vectors, and rarely one that is near enough") {
  const auto all = directions(201, 512, 10);
  const optimizers::code_query query(all[200]);
  int kept_near = 0;
  for (std::size_t i = 0; i < 200; ++i) {
    const optimizers::vector_code code(all[i], 8);
    kept_near += code.may_exceed(query, code.cosine(query)) ? 1 : 0;
    CHECK_FALSE(code.may_exceed(query, 0.5F));
    CHECK(code.may_exceed(optimizers::code_query(all[i]), 1));
    CHECK(optimizers::vector_code(all[i], 1).may_exceed(query, 0.5F));
  }
  CHECK(kept_near >= 194);  // the margin is more than two standard deviations here
}

TEST_CASE("a small store returns what sorting all cosines returns") {
  const auto all = directions(200, 37, 4);
  vector_store store({.dimension = 37});
  CHECK(search(store, all[0], {}).empty());
  fill(store, all);
  for (const auto& vector : directions(5, 37, 5)) {
    CHECK(search(store, vector, {.count = 7}) == nearest(all, vector, 7));
  }
  CHECK(search(store, all[0], {.count = 0}).empty());
  CHECK(search(store, all[0], {.count = std::numeric_limits<std::size_t>::max()}).size() == 200);
  CHECK(store.stats().indexed == 0);
}

TEST_CASE("a store rejects a wrong dimension, a zero vector and a non-finite value") {
  vector_store store({.dimension = 2});
  CHECK(store.add(key(1), {}, numbers{1, 2, 3}).error() ==
        "the vector has dimension 3, but the memory has 2");
  CHECK(store.add(key(1), {}, numbers{0, -0.0F}).error().starts_with("the vector is zero"));
  CHECK(store.add(key(1), {}, numbers{1, NAN}).error().find("index 1") != std::string::npos);
  CHECK_FALSE(store.search(numbers{INFINITY, 1}, {}));
  CHECK(store.size() == 0);
  CHECK_THROWS_AS(vector_store({.dimension = 0}), std::invalid_argument);
  CHECK_THROWS_AS(vector_store({.dimension = 16'385}), std::invalid_argument);
  CHECK_THROWS_AS(vector_store({.half_life = 7}), std::invalid_argument);

  REQUIRE(*store.add(key(1), {}, numbers{3e38F, 3e38F}));
  CHECK(store.search(numbers{1e-44F, 0}, {})->front().cosine == doctest::Approx(std::sqrt(0.5)));
}

TEST_CASE("a duplicate is one entry, which stays until its last author is removed") {
  vector_store store({.dimension = 2});
  const numbers east{1, 0};
  CHECK(*store.add(key(7), key(2), east));
  CHECK_FALSE(*store.add(key(7), key(1), east));
  CHECK_FALSE(*store.add(key(7), key(1), east));
  CHECK(*store.add(key(3), key(1), numbers{2, 0}));
  CHECK(search(store, east, {}) == ids{3, 7});
  CHECK(store.search(east, {})->back().author == key(1));
  CHECK(store.search(east, {.per_author_max = 1})->back().author == key(2));
  store.remove(key(7), key(9));
  store.remove_author(key(1));
  CHECK(search(store, east, {}) == ids{7});
  store.remove(key(7), key(2));
  CHECK_FALSE(store.contains(key(7)));
  CHECK(store.stats().vector_bytes == 0);
  CHECK(*store.add(key(7), key(2), east));
}

TEST_CASE("a large store finds its neighbours through the graph, also after removals") {
  const auto all = directions(900, 12, 6);
  vector_store store({.dimension = 12, .exact_max = 100});
  fill(store, all);
  CHECK(store.stats().indexed == 900);
  CHECK(recall(store, {}) >= 0.99);
  CHECK(recall(store, {.authors = {key(2), key(0), key(2)}}) >= 0.99);
  CHECK(recall(store, {.per_author_max = 4}) >= 0.99);
  CHECK(search(store, all[0], {.count = 5000}).size() == 900);

  store.remove_author(key(0));
  CHECK(store.stats().indexed == 600);
  for (const auto id : search(store, all[0], {.count = 50})) CHECK(id % 3 != 0);
  CHECK(recall(store, {}) >= 0.99);

  store.remove_author(key(1));  // the removed are now the majority
  CHECK(store.stats().indexed == 0);
  CHECK(recall(store, {}) >= 0.99);
  CHECK(store.stats().indexed == 300);
}

TEST_CASE("an author who floods a topic neither hides the others nor traps the search") {
  const auto all = directions(300, 12, 7);
  vector_store store({.dimension = 12, .exact_max = 0});
  for (std::size_t i = 0; i < 200; ++i) REQUIRE(*store.add(key(1000 + i), key(9), all[0]));
  fill(store, all);
  const auto matches = *store.search(all[0], {.count = 8, .per_author_max = 2});
  CHECK(matches.size() == 8);
  CHECK(std::ranges::count(matches, key(9), &optimizers::vector_match::author) == 2);
  for (std::size_t i = 1; i < all.size(); ++i) CHECK(search(store, all[i], {.count = 1}) == ids{i});
}

TEST_CASE("entries cool through the tiers, are re-ranked from originals, and warm up again") {
  const auto all = directions(400, 128, 8);
  bool readable = true;
  vector_store store({.dimension = 128,
                      .originals =
                          [&](const auto& of, std::span<float> vector) {
                            std::ranges::copy(all[id_of(of)], vector.begin());
                            return readable;
                          },
                      .half_life = 40});
  fill(store, all);
  // Heat falls to 0.8, 0.4, 0.1 and 0.01 after 13, 53, 133 and 266 operations.
  const std::array<std::size_t, 5> expected{13, 40, 80, 133, 134};
  for (std::size_t tier = 0; tier < expected.size(); ++tier) {
    CHECK(store.stats().tiers[tier] + 5 >= expected[tier]);
  }
  CHECK(store.stats().vector_bytes < 400 * 128 * 4 / 4);
  CHECK(search(store, all[1], {.count = 3, .exact = true}) == nearest(all, all[1], 3));

  readable = false;
  const auto estimated = store.search(all[5], {.count = 1})->front();
  CHECK((estimated.key == key(5) && estimated.bits == 1 && !estimated.exact));
  CHECK_FALSE(store.search(all[5], {.exact = true}));

  readable = true;
  std::vector<unsigned> bits;
  for (int hit = 0; hit < 5; ++hit) {
    const auto match = store.search(all[0], {.count = 1})->front();
    CHECK((match.key == key(0) && match.exact));
    CHECK(match.cosine == doctest::Approx(1));
    bits.push_back(match.bits);
  }
  CHECK(bits == std::vector<unsigned>{1, 8, 16, 16, 32});
}

TEST_CASE("the graph finds entries of all tiers") {
  const auto all = directions(400, 64, 9);
  vector_store store({.dimension = 64,
                      .exact_max = 0,
                      .originals =
                          [&](const auto& of, std::span<float> vector) {
                            std::ranges::copy(all[id_of(of)], vector.begin());
                            return true;
                          },
                      .half_life = 40});
  fill(store, all);
  for (std::size_t i = 0; i < 400; i += 7) CHECK(search(store, all[i], {.count = 1}) == ids{i});
}
