#include "optimizers/search/problems/tsplib_matrix.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

starling::messages::result<listed_distances, data_error> read(const std::string& numbers,
                                                              std::size_t cities,
                                                              const char* format) {
  tsplib_text text(numbers, "f");
  return read_distances(text, cities, format);
}

}  // namespace

TEST_CASE("tsplib matrix: whole distances stay as they are") {
  const auto all = read("0 1 2\n1 0 3\n2 3.0 0", 3, "FULL_MATRIX");
  REQUIRE(all);
  CHECK(all->parts == 1);
  CHECK(all->all == std::vector<std::int32_t>{0, 1, 2, 1, 0, 3, 2, 3, 0});
}

TEST_CASE("tsplib matrix: fractions are counted in the largest part that holds them all") {
  const auto tenths = read("8.1 12.5 18", 3, "UPPER_ROW");
  REQUIRE(tenths);
  CHECK(tenths->parts == 10);
  CHECK(tenths->all == std::vector<std::int32_t>{0, 81, 125, 81, 0, 180, 125, 180, 0});
  const auto thousandths = read("0.07 0.001 1e1", 3, "UPPER_ROW");
  REQUIRE(thousandths);
  CHECK(thousandths->parts == 1000);
  CHECK(thousandths->all[1] == 70);
}

TEST_CASE("tsplib matrix: of endless fractions as many digits are kept as 31 bits hold") {
  const auto third = read("0.3333333333333333 1234.5678901234567 20", 3, "UPPER_ROW");
  REQUIRE(third);
  CHECK(third->parts == 100'000);
  CHECK(third->all[1] == 33'333);
  CHECK(third->all[2] == 123'456'789);
}

TEST_CASE("tsplib matrix: what two computations of a distance differ by does not matter") {
  CHECK(read("0 0.1 2 0.10000000000000002 0 3 2 3 0", 3, "FULL_MATRIX"));
  const auto other = read("0 0.1 2 0.2 0 3 2 3 0", 3, "FULL_MATRIX");
  REQUIRE_FALSE(other);
  CHECK(other.error().expected == "0.1, the distance of cities 1 and 2");
  CHECK(other.error().found == "'0.2'");
}

TEST_CASE("tsplib matrix: the nine formats are named") {
  CHECK(is_matrix_format("LOWER_DIAG_COL"));
  CHECK_FALSE(is_matrix_format("FUNCTION"));
  CHECK(matrix_format_names().find("UPPER_DIAG_COL or LOWER_DIAG_COL") != std::string::npos);
}
