#include "optimizers/datasets/columns/cohort.hpp"

#include <doctest/doctest.h>

#include "optimizers/datasets/formats/converted_table.hpp"

using namespace starling::optimizers;

namespace {

std::string derived_cells(const std::string& expression, const std::string& filter = "") {
  const auto table = *column_table::parse("x,g,d\n2,a,2024-03-01\nNA,b,01/02/2024\n-4,,\n", {});
  cohort_reading reading;
  const auto read =
      read_cohort(cohort::parse(filter, {"x", expression}, {}), table, {{"x"}}, reading);
  std::string cells;
  for (const double x : read.columns[0]) cells += exact_field(x) + ' ';
  return cells;
}

}  // namespace

TEST_CASE("expressions have the precedence and the missing values of R") {
  CHECK(derived_cells("-x^2 + 8 / 2 / 2 - 2^-1 * 2") == "-3 nan -15 ");
  CHECK(derived_cells("x > 0 | g == 'b'") == "1 1 nan ");
  CHECK(derived_cells("!x < 0 & g != 'b'") == "1 0 0 ");
  CHECK(derived_cells("g %in% c('a', 'c') + 2 * is.na(g)") == "1 0 2 ");
  CHECK(derived_cells("ifelse(x > 0, log2(x), NA)") == "1 nan nan ");
  CHECK(derived_cells("date(d, 'dmy') - date('2024-02-01')") == "29 0 nan ");
  CHECK(derived_cells("x %% 3 + x %in% 1:2") == "3 nan 2 ");
  CHECK(derived_cells("round(x / 3, 1)") == "0.7 nan -1.3 ");
  CHECK(derived_cells("round(0.15, 1) + 1 %/% 0.1 + x %/% 3") == "9.1 nan 7.1 ");
  CHECK(derived_cells("log2(x)", "g == 'a'") == "1 ");
}

TEST_CASE("an expression without a certain value is rejected") {
  for (const std::string text :
       {"log(x) > 0", "1 < x < 3", "x = 2", "x > 2024-01-01", "date(d)", "d > '2024-01-01'",
        "ifelse(x, 1, 'a')", "mean(x)", "log(x, 2)", "g + 1", "ns(x, df = 3)", "c(1)"}) {
    CAPTURE(text);
    CHECK_THROWS_AS(derived_cells(text), std::invalid_argument);
  }
}
