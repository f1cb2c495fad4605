#include "optimizers/datasets/sources/written_values.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("a written date has the day and time on its own clock") {
  CHECK(written_days("1970-01-02") == 1);
  CHECK(written_days("1969-12-31 18:00:00") == -0.25);
  CHECK(written_days("1970-01-01 12:00:00.0+05:30") == 0.5);
  CHECK(written_days("1970-01-01 12:00:00-03") == 0.5);
  for (const auto* text : {"", "infinity", "2023-02-29", "1044-03-15 BC", "1970-01-01 12:00"})
    CHECK_FALSE(written_days(text));
}

TEST_CASE("written numbers stay numbers until one would lose digits") {
  typed_column column;
  std::string buffer;
  for (const auto* text : {"1.50", "", "-2"}) add_written(text, column);
  CHECK(column.what == typed_column::kind::number);
  CHECK(column.numbers()[0] == 1.5);
  add_written("9007199254740993", column);
  CHECK(column.stored(3, buffer) == "9007199254740993");
}
