#include "optimizers/datasets/formats/converted_table.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("a converted field is quoted where it must be, and stays on its line") {
  std::string text;
  append_field(text, "plain");
  append_field(text, "a, \"b\"\nc");
  CHECK(text == "plain\"a, \"\"b\"\" c\"");
}

TEST_CASE("a converted number has the digits that a spreadsheet shows") {
  CHECK(number_as_field(0.1 + 0.2, '.') == "0.3");
  CHECK(number_as_field(-1.25, ',') == "-1,25");
  CHECK(number_as_field(1'000'000, '.') == "1000000");
}

TEST_CASE("converted text does not grow beyond its limit") {
  std::string text = "1234";
  CHECK_FALSE(reserve_text(text, 6, 10));
  CHECK(reserve_text(text, 7, 10));
}
