#include "optimizers/core/data/table_reader.hpp"

#include <doctest/doctest.h>
#include <cmath>

#include "optimizers/core/data/typed_number.hpp"

using namespace starling::optimizers;
using starling::reader_version;

namespace {

/// A column that alternates between two values.
reader_difference alternating(std::vector<double> v1, std::vector<double> v2, double centre,
                              std::size_t rows = 20) {
  reader_difference column{"x", {}, {}, centre};
  for (std::size_t i = 0; i < rows; ++i) {
    column.v1.push_back(v1[i % 2]);
    column.v2.push_back(v2[i % 2]);
  }
  return column;
}

reader_version inferred(const std::vector<reader_difference>& columns) {
  return infer_reader(columns);
}

}  // namespace

TEST_CASE("a training mean shows the reader of a duration, and of the codes 1 and 2") {
  CHECK(inferred({alternating({0, 86'400}, {0, 1}, 40'000)}) == reader_version::v1);
  CHECK(inferred({alternating({0, 86'400}, {0, 1}, 0.4)}) == reader_version::v2);
  CHECK(inferred({alternating({1, 2}, {1, 0}, 1.3)}) == reader_version::v1);
  CHECK(inferred({alternating({1, 2}, {1, 0}, 0.7)}) == reader_version::v2);
}

TEST_CASE("no reader is inferred from few rows, overlapping values or columns that disagree") {
  constexpr auto none = reader_version::unspecified;
  CHECK(inferred({alternating({1, 2}, {1, 0}, 1.3, 9)}) == none);
  CHECK(inferred({alternating({0, 1}, {1, 0}, 0.3)}) == none);
  CHECK(inferred({alternating({10, 20}, {11, 21}, 10.5)}) == none);
  CHECK(inferred({alternating({0, 86'400}, {0, 1}, 300)}) == none);
  CHECK(inferred({alternating({1, 2}, {1, 0}, std::nan(""))}) == none);
  CHECK(inferred({alternating({1, 2}, {1, 0}, 1.3), alternating({1, 2}, {1, 0}, 0.7)}) == none);
}

TEST_CASE("reader 1 has fewer words for a missing value") {
  CHECK(is_missing_for(reader_version::v1, "NA"));
  CHECK_FALSE(is_missing_for(reader_version::v1, "NaT"));
  CHECK(is_missing_for(reader_version::v2, "NaT"));
}
