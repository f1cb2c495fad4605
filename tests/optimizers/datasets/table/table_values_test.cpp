#include "optimizers/datasets/table/table_values.hpp"

#include <doctest/doctest.h>

#include <cmath>

using namespace starling;
using namespace starling::optimizers;
using use = starling::dataset::column::use;

namespace {

messages::result<table_values, table_fault> values(const std::string& text,
                                                   const starling::dataset::csv& options = {}) {
  const auto how = find_dialect(text, options);
  REQUIRE(how);
  return read_values(text, *how, *choose_columns(how->names, options));
}

/// "x" and a number for each row, then the words that stand in the last one.
std::string table_with(const std::string& last) {
  std::string text = "x,y\n";
  for (int i = 0; i < 30; ++i) text += std::to_string(i * i) + ".5,a\n";
  return text + last + ",b\n";
}

}  // namespace

TEST_CASE("table values: numbers, words and what is missing") {
  const auto table = values("a,b,c\n1,x,2.5\n?,y,-1\n3,x,\n");
  REQUIRE(table);
  CHECK(table->rows == 3);
  CHECK(table->at(0, 0) == 1);
  CHECK(std::isnan(table->at(1, 0)));
  CHECK(std::isnan(table->at(2, 2)));
  CHECK(table->columns[1].words);
  CHECK(table->at(1, 1) == 1);
  CHECK(table->at(2, 1) == 0);
  CHECK(table->columns[0].filled == 2);
}

TEST_CASE("table values: a column that begins with numbers and turns out to be words is words") {
  const auto table = values("n,y\n0,a\n1,b\n-,a\n3+,b\n1,a\n");
  REQUIRE(table);
  CHECK(table->columns[0].words);
  CHECK(table->columns[0].book.words() == std::vector<std::string>{"0", "1", "-", "3+"});
  CHECK(table->at(4, 0) == 1);
  CHECK(table->rows == 5);
}

TEST_CASE("table values: a stray word among many numbers is refused with its line") {
  const auto stray = values(table_with("about 7"));
  REQUIRE_FALSE(stray);
  CHECK(stray.error().line == 32);
  CHECK(stray.error().expected == "a number in column 'x' (or data.columns: [\"x\": text])");
  CHECK(stray.error().found == "'about 7'");
  const auto taken = values(table_with("about 7"), {.columns = {{"x", use::text}}});
  REQUIRE(taken);
  CHECK(taken->columns[0].book.words().size() == 31);
}

TEST_CASE("table values: a column said to hold numbers holds nothing else") {
  const auto wrong = values("x,y\n1,a\n2,b\nlow,a\n", {.columns = {{"x", use::number}}});
  REQUIRE_FALSE(wrong);
  CHECK(wrong.error().line == 4);
}

TEST_CASE("table values: every row is as wide as the header, but for empty fields at the end") {
  const auto wide = values("x,y\n1,a\n1,b,c\n");
  REQUIRE_FALSE(wide);
  CHECK(wide.error().line == 3);
  CHECK(wide.error().expected == "2 columns as in the header");
  CHECK(wide.error().found == "3");
  CHECK(values("x,y\n1,a\n1,b,,\n")->rows == 2);
  CHECK_FALSE(values("x,y,z\n1,a,4\n1,b\n"));
}

TEST_CASE("table values: whether a column counts the rows") {
  const auto table = values("a,b,c\n1,1,1\n2,2,2\n3,4,2.5\n");
  CHECK(table->columns[0].counts);
  CHECK_FALSE(table->columns[1].counts);
  CHECK_FALSE(table->columns[2].counts);
  CHECK(values("a,b\n1,1\n2,2\n,3\n")->columns[0].counts);  // a total has no number
  CHECK_FALSE(values("a,b\n1,1\n,2\n3,3\n")->columns[0].counts);
}
