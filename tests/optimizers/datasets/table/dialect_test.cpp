#include "optimizers/datasets/table/dialect.hpp"

#include <doctest/doctest.h>

#include <algorithm>

using namespace starling;
using optimizers::find_dialect;
using names = std::vector<std::string>;

namespace {

auto dialect(std::string_view text, const dataset::csv& options = {}) {
  const auto found = find_dialect(text, options);
  if (!found) FAIL(found.error().expected << ", found " << found.error().found);
  return *found;
}

optimizers::table_fault refused(std::string_view text) {
  const auto found = find_dialect(text, {});
  REQUIRE_FALSE(found);
  return found.error();
}

}  // namespace

TEST_CASE("dialect: words above numbers are names, numbers above numbers are data") {
  CHECK(dialect("x,y,kind\n1,2,ash\n3,4,oak\n").names == names{"x", "y", "kind"});
  const auto bare = dialect("1,2,ash\n3,4,oak\n");
  CHECK_FALSE(bare.header);
  CHECK(bare.names == names{"1", "2", "3"});
  CHECK(bare.rows.offset == 0);
  CHECK_FALSE(dialect("1,2,ash\n").header);
  CHECK(dialect("x,y,kind\n").header);
}

TEST_CASE("dialect: among words alone, one that stands in its column again is data") {
  CHECK_FALSE(dialect("p,x,s\ne,x,y\np,b,s\n").header);
  CHECK(dialect("class,cap,odor\np,x,s\ne,x,y\n").header);
}

TEST_CASE("dialect: columns that are numbered or have a year each are names") {
  CHECK(dialect("0,1,2,3\n5.1,3.5,1.4,0\n4.9,3.0,1.4,1\n").header);
  CHECK(dialect("country,2019,2020,2021\nFR,5.1,3.5,1.4\nDE,4.9,3.1,1.4\n").header);
}

TEST_CASE("dialect: a first row that may be either is refused with the key that decides") {
  const auto either = refused("x,20,30,kind\n1,2,3,ash\n3,4,7,oak\n");
  CHECK(either.line == 1);
  CHECK(either.expected == "either names or data; data.header says which it is");
  CHECK(dialect("x,20,30,kind\n1,2,3,ash\n3,4,7,oak\n", {.header = dataset::csv::first_row::names})
            .header);
  CHECK_FALSE(dialect("x,y\n1,2\n", {.header = dataset::csv::first_row::data}).header);
}

TEST_CASE("dialect: titles and notes above the table are skipped") {
  for (const char* above : {"A report\n\n", "A report,,\n,,\n", "# made: 2024\n# by: me, you\n"}) {
    CAPTURE(above);
    const auto found = dialect(above + std::string("x,y,kind\n1,2,ash\n3,4,oak\n"));
    CHECK(found.names == names{"x", "y", "kind"});
    CHECK(found.rows.line == 4);
  }
}

TEST_CASE("dialect: units or names of groups beside the names are no data") {
  const std::string rows = "1,2,ash\n3,4,oak\n5,6,ash\n7,8,oak\n";
  for (const char* above : {"x,y,kind\ncm,mm,\n", "x,y,kind\nfloat,float,string\n",
                            "leaf,,tree\nx,y,kind\n", "x,y,kind\n"}) {
    CAPTURE(above);
    const auto found = dialect(above + rows);
    CHECK(found.names == names{"x", "y", "kind"});
    CHECK(found.rows.line == found.header_rows + 1);
    CHECK(found.header_rows ==
          static_cast<std::size_t>(std::ranges::count(std::string(above), '\n')));
  }
  // A slip in the first row of data is none of a header.
  CHECK(dialect("x,y,kind\n1,oops,ash\n" + rows).header_rows == 1);
  CHECK(dialect("name,price\nfoo,ask\nbar,12\nbaz,13\n").header_rows == 1);
}

TEST_CASE("dialect: a line may tell the separator") {
  const auto found = dialect("sep=;\r\nx;y\r\n1;2\r\n");
  CHECK(found.separator == ';');
  CHECK(found.names == names{"x", "y"});
  CHECK(found.rows.line == 3);
  CHECK(dialect("\"sep=|\"\nx|y\n1|2\n").separator == '|');
}

TEST_CASE("dialect: one clear number shows the decimal sign") {
  CHECK(dialect("x;y\n1.234;a\n1,5;b\n").decimal == ',');
  CHECK(dialect("x;y\n1.234;a\n0.5;b\n").decimal == '.');
  CHECK(dialect("x,y\n1.234,a\n2.345,b\n").decimal == '.');
  CHECK(dialect("x,y\n\"1,234\",a\n\"1,234.5\",b\n").decimal == '.');
  CHECK(dialect("x,y\n\"0,5\",a\n\"2,25\",b\n").decimal == ',');
  CHECK(dialect("x;y\n1;a\n2;b\n").decimal == '.');
}

TEST_CASE("dialect: numbers that fit either decimal sign are refused with the key that decides") {
  const auto either = refused("x;y\n7;a\n1.234;a\n2.345;b\n");
  CHECK(either.line == 3);
  CHECK(either.expected.ends_with("set data.decimal to point or comma"));
  CHECK(either.found == "'1.234' and no clearer one");
  CHECK(dialect("x;y\n1.234;a\n2.345;b\n", {.decimal = ','}).decimal == ',');
}

TEST_CASE("dialect: R leaves out the name of the first column, others end lines in a separator") {
  CHECK(dialect("x,y\na,1,2\nb,3,4\n").names == names{"", "x", "y"});
  CHECK(dialect("x,y\n1,2,\n3,4,\n").names == names{"x", "y"});
  CHECK(dialect("x,y,\n1,2,\n3,4,\n").names == names{"x", "y", ""});
}

TEST_CASE("dialect: nothing is no table") {
  CHECK(refused("").found == "an empty file");
  CHECK(refused("\n ,,\n").found == "an empty file");
}
