#include "optimizers/datasets/sources/typed_column.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling::optimizers;

namespace {

std::string cells_of(typed_column column) {
  column.finish();
  std::string all, buffer;
  for (std::size_t row = 0; row < column.size(); ++row)
    all.append(column.shown(row, buffer)) += '|';
  return all;
}

}  // namespace

TEST_CASE("a typed column keeps each number at its own precision") {
  CHECK(widened(1.2F) == 1.2);
  CHECK(widened(99.9F) == 99.9);
  CHECK(untruncated(std::trunc(1.2 * 0x1p20) / 0x1p20, 20) == 1.2);
  typed_column identifiers;
  identifiers.add_integer(7);
  identifiers.add(NAN);
  identifiers.add_integer((std::int64_t{1} << 53) + 1);
  CHECK(cells_of(identifiers) == "7||9007199254740993|");
}

TEST_CASE("a typed column shows dates and labels") {
  typed_column days;
  days.what = typed_column::kind::date;
  days.add(-1);
  days.add(19'782);
  CHECK(cells_of(days) == "1969-12-31|2024-02-29|");
  typed_column codes;
  codes.labels = {{"1", "yes"}, {"2", "no"}};
  for (const double code : {2, 9, 1}) codes.add(code);
  CHECK(cells_of(codes) == "no|9|yes|");
}
