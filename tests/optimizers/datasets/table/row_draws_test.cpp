#include "optimizers/datasets/table/row_draws.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <vector>

using namespace starling;

namespace {

/// Row i has the input `first + i`, modulo `distinct`.
optimizers::dataset counting_rows(std::size_t first, std::size_t end, std::size_t distinct) {
  optimizers::dataset rows;
  rows.features = 1;
  rows.classes = 3;
  for (std::size_t i = first; i < end; ++i) {
    rows.inputs.push_back(static_cast<float>(i % distinct));
    rows.targets.push_back(static_cast<float>(i % distinct % 3));
  }
  return rows;
}

/// Pairs of a place (the test set is -1, else the node) and an input.
std::multiset<std::pair<int, float>> places(const optimizers::dataset& rows,
                                            const partition::options& scheme) {
  const auto data = optimizers::split_by_row(rows, 0.2, 7);
  std::multiset<std::pair<int, float>> all;
  for (const float x : data.test->inputs) all.emplace(-1, x);
  const auto shares =
      optimizers::partition_by_row(*data.train, 0, data.train->size(), scheme, 4, 7).value();
  for (std::size_t node = 0; node < shares.size(); ++node) {
    for (const auto row : shares[node])
      all.emplace(static_cast<int>(node), data.train->inputs[row]);
  }
  return all;
}

}  // namespace

TEST_CASE("one more row moves no other row to another node or to the test set") {
  for (const partition::options& scheme : std::vector<partition::options>{
           partition::iid{}, partition::dirichlet{0.5}, partition::quantity_skew{0.5}}) {
    for (const std::size_t distinct : {1000U, 5U}) {
      const auto fewer = places(counting_rows(1, 300, distinct), scheme);
      const auto more = places(counting_rows(0, 300, distinct), scheme);
      CHECK(more.size() == 300);
      CHECK(fewer.size() == 299);
      CHECK(std::ranges::includes(more, fewer));
    }
  }
}

TEST_CASE("identical rows are held out in the same proportion as distinct ones") {
  for (const std::size_t distinct : {10'000U, 1U}) {
    const auto data = optimizers::split_by_row(counting_rows(0, 10'000, distinct), 0.2, 7);
    CHECK(data.test->size() > 1800);  // five standard deviations of 40
    CHECK(data.test->size() < 2200);
  }
}

TEST_CASE("partitions that sort or repeat rows cannot be drawn by row") {
  const auto rows = counting_rows(0, 10, 10);
  CHECK_FALSE(optimizers::partition_by_row(rows, 0, 10, partition::labels_per_node{}, 2, 7));
  CHECK_FALSE(optimizers::partition_by_row(rows, 0, 10, partition::resampled{}, 2, 7));
}
