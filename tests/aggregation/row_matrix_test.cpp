#include "aggregation/row_matrix.hpp"

#include <doctest/doctest.h>

#include <array>
#include <vector>

namespace {

using starling::aggregation::row_matrix;
using starling::aggregation::sign_counts;
using starling::messages::tensor;

const starling::aggregation::kernels::in_order one_thread;

tensor of(const std::vector<float>& values) {
  return tensor(std::span(values));
}

row_matrix two_rows() {
  return {{of({1, 2, 3, 4}), of({5, 6, 7, 8})}, one_thread};
}

TEST_CASE("the chosen columns of a matrix are those of every row, stored or mixed") {
  const std::vector<std::size_t> chosen{1, 3};
  auto rows = two_rows();
  CHECK(rows.columns(chosen).mean(std::array{1.0, 0.0}) == of({2, 4}));
  CHECK(rows.columns(chosen).mean(std::array{0.0, 1.0}) == of({6, 8}));
  rows.mix(std::array{0.5, 0.5});
  CHECK(rows.columns(chosen).size() == 1);
  CHECK(rows.columns(chosen).mean(std::array{1.0}) == of({4, 6}));
}

TEST_CASE("selected rows keep their mixtures, and outlive their matrix") {
  const std::vector<std::size_t> second{1};
  const auto stored = two_rows().select(second);
  CHECK(stored.mean(std::array{1.0}) == of({5, 6, 7, 8}));
  auto rows = two_rows();
  const tensor origin = of({1, 0, 1, 0});
  rows.shrink(std::array{1.0, 0.5}, origin);
  CHECK(rows.select(second).mean(std::array{1.0}) == of({3, 3, 4, 4}));
}

TEST_CASE("changes are added to a copy of a shared base, and an empty base is zero") {
  const tensor origin = of({1, 1, 1, 1});
  auto rows = two_rows();
  CHECK(rows.add_changes(origin, std::array{2.0, -1.0}, origin) == of({-3, -2, -1, 0}));
  CHECK(origin == of({1, 1, 1, 1}));
  rows.mix(std::array{0.5, 0.5});
  CHECK(rows.add_changes({}, std::array{2.0}) == of({6, 8, 10, 12}));
}

TEST_CASE("a blend weighs two tensors, of which an empty second one is zero") {
  // The shares are scaled by the larger one, which is exact for a ratio of 1 to 4.
  CHECK(two_rows().blend(of({4, 10}), 0.2, of({9, 0}), 0.8) == of({8, 2}));
  CHECK(two_rows().blend(of({5, 10}), 0.2, {}, 0.8) == of({1, 2}));
}

TEST_CASE("signs are counted against the origin, in each part of the chosen columns") {
  const std::vector<std::size_t> chosen{0, 1, 2, 3};
  const auto found = two_rows().signs(chosen, of({1, 6, 9, 0}), 2);
  REQUIRE(found.size() == 2);
  CHECK(found[0] == sign_counts{{0, 1, 1}, {1, 1, 0}});
  CHECK(found[1] == sign_counts{{1, 0, 1}, {1, 0, 1}});
}

}  // namespace
