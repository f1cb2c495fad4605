#include "optimizers/datasets/sources/display_formats.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE(
    "times and partly shown dates are numbers with a remark up to reader 2, and typed after") {
  using kind = typed_column::kind;
  constexpr auto v2 = starling::reader_version::v2;
  constexpr auto later = static_cast<starling::reader_version>(static_cast<int>(v2) + 1);
  const auto check = [&](const char* file, const char* display, kind what, double per_day) {
    CAPTURE(display);
    CHECK(scale_of_display(file, display, v2).what == kind::number);
    CHECK(*scale_of_display(file, display, v2).remark != '\0');
    CHECK(scale_of_display(file, display, later).what == what);
    CHECK(scale_of_display(file, display, later).per_day == per_day);
  };
  for (const auto* display : {"TIME11.2", "MTIME5"}) check("sav", display, kind::duration, 86'400);
  for (const auto* display : {"TIME8.", "HHMM", "E8601TM8"})
    check("xport", display, kind::duration, 86'400);
  for (const auto* display : {"YEAR4.", "MONNAME", "QTR1", "WEEKDAY"})
    check("sas7bdat", display, kind::date, 1);
  for (const auto* own : {"YEARGROUP", "TIMEPT", "DAYS", "BEST12", ""})
    CHECK(scale_of_display("sas7bdat", own, later).what == kind::number);
  CHECK(scale_of_display("sav", "MONTH3", later).what == kind::number);  // SPSS stores 1 to 12
}
