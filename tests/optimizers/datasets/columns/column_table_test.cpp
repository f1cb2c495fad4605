#include "optimizers/datasets/columns/column_table.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <limits>
#include <string>
#include <vector>

using namespace starling::optimizers;

namespace {

using numbers = std::vector<double>;

column_values read(const std::string& text, const std::vector<column_request>& requests,
                   const starling::dataset::csv& options = {}) {
  const auto table = column_table::parse(text, options);
  REQUIRE(table);
  auto values = table->read(requests);
  REQUIRE_MESSAGE(values, (values ? "" : to_string(values.error())));
  return *std::move(values);
}

std::string error_of(const std::string& text, const std::vector<column_request>& requests,
                     const std::vector<starling::dataset::column>& columns = {}) {
  const auto table = column_table::parse(text, {.path = "t.csv", .columns = columns});
  if (!table) return to_string(table.error());
  const auto values = table->read(requests);
  return values ? "" : to_string(values.error());
}

}  // namespace

TEST_CASE("every dialect gives the same columns, with all digits of a float64") {
  for (const std::string text :
       {"dose,sex\n0.1234567890123,f\n20240131,m\n",
        "\xEF\xBB\xBFsep=;\r\nDose;Sex\r\n0,1234567890123;F\r\n20.240.131;M\r\n",
        "dose,sex,\n0.1234567890123,\"f\",\n20240131,m,\n",
        "{\"dose\":0.1234567890123,\"sex\":\"f\"}\n{\"sex\":\"m\",\"dose\":20240131}\n"}) {
    CAPTURE(text);
    const auto values = read(text, {{"sex", {"m", "f"}}, {"dose"}});
    CHECK(values.rows == 2);
    CHECK(values.columns == std::vector<numbers>{{1, 0}, {0.1234567890123, 20240131}});
  }
}

TEST_CASE("missing cells are NaN unless they are a declared level, and their rows can be dropped") {
  auto values = read("age,drug,died,note\n50,none,yes,a\nNA,b,no,\n70,,no,c\n80,b,no,d\n",
                     {{"age"}, {"drug", {"none", "b"}}, {"died"}, {"note", {}, true}});
  CHECK(std::isnan(values.columns[0][1]));
  CHECK(std::isnan(values.columns[3][1]));
  CHECK(drop_incomplete_rows(values) == 2);
  CHECK(values.columns == std::vector<numbers>{{50, 80}, {0, 1}, {1, 0}, {1, 1}});
}

TEST_CASE("a usual code for missing values is found, unless it is declared or one of several") {
  CHECK(read("age\n50\n-9\n-9\n", {{"age"}})
            .remarks.at(0)
            .starts_with("column 'age': -9 is its only"));
  CHECK(read("age\n50\n-9\n-9\n", {{.name = "age", .missing_codes = {"-9"}}}).remarks.empty());
  CHECK(read("age\n50\n-9\n-9\n", {{.name = "age", .missing_codes = {"none"}}}).remarks.empty());
  CHECK(read("age\n50\n-9\n-9\n-3\n", {{"age"}}).remarks.empty());
}

TEST_CASE("a cell that does not fit its column is an error with its line") {
  CHECK(error_of("a,b\n1,x\n2,y\n", {{"b", {"x"}}}) ==
        "t.csv, line 3: expected a declared level in column 'b' ('x'), found 'y'");
  CHECK(error_of("a,b\n1,x\n", {{"b"}}).starts_with("t.csv, line 2: expected a number"));
  CHECK(error_of("a,b\n37,1\nno,1\n", {{"a"}}).find("line 3") != std::string::npos);
  CHECK(error_of("a,b\n1,1\ninf,1\n", {{"a"}}).find("line 3") != std::string::npos);
  CHECK(error_of("a,b\n1,2\n3,4\n5,6\n7\n", {{"a"}}).find("2 columns") != std::string::npos);
  CHECK(error_of("a,b\n1,2\n", {{"c"}}).find("there are a, b") != std::string::npos);
  CHECK(error_of("a,b\n1,2\n", {{"a"}}, {{"a", starling::dataset::column::use::drop}})
            .ends_with("leaves it out"));
}

TEST_CASE("a final row of totals is left out, and a factor counts as it was written") {
  const auto values =
      read("id,mm\na,1000\nb,2000\nc,3000\nd,4000\ne,5000\nf,6000\nTotal,21000\n", {{"mm"}},
           {.columns = {{"mm", starling::dataset::column::use::number, 0.001F}}});
  CHECK(values.columns[0] == numbers{1, 2, 3, 4, 5, 6});
  CHECK(values.remarks.size() == 1);
}

TEST_CASE("cells with a unit need a factor, because sites cannot compare their units") {
  const std::string grams = "dose,b\n0.5 g,1\n2 g,1\n";
  const starling::dataset::column factor{"dose", starling::dataset::column::use::number, 1000};
  CHECK(error_of(grams, {{"dose"}}).starts_with("t.csv, line 2: expected a number without a unit"));
  CHECK(error_of(grams, {{"b"}, {"dose", {}, true}}) == "");
  const auto values = read(grams, {{"dose"}}, {.columns = {factor}});
  CHECK(values.columns[0] == numbers{500, 2000});
  CHECK(values.remarks.at(0).starts_with("column 'dose': 1 'g' counts as 1000;"));
  CHECK(error_of(grams + "3 mg,1\n", {{"dose"}}, {factor}).find("line 4") != std::string::npos);
  CHECK_FALSE(column_table::from_columns("frame", {{"dose", {}, {"2 g"}}})->read({{"dose"}}));
}

TEST_CASE("columns in memory follow the same rules") {
  const double nan = std::numeric_limits<double>::quiet_NaN();
  const auto table = column_table::from_columns(
      "north", {{"grade", {3, 2, nan}}, {"sex", {}, {"f", "m", ""}}, {"bad", {1, HUGE_VAL, 1}}});
  REQUIRE(table);
  auto values = *table->read({{"grade", {"2", "3"}}, {"sex", {"f", "m"}}, {"grade"}});
  CHECK(drop_incomplete_rows(values) == 1);
  CHECK(values.columns == std::vector<numbers>{{1, 0}, {0, 1}, {3, 2}});
  CHECK_FALSE(table->read({{"bad"}}));
  CHECK_FALSE(column_table::from_columns("north", {{"a", {1}}, {"b", {1, 2}}}));
}

TEST_CASE("a view copies no numbers in memory, and a read or a dropped row leaves them alone") {
  const numbers own{1, std::nan(""), 2};
  const auto table = column_table::from_columns("frame", {{.name = "x", .borrowed = own}});
  REQUIRE(table);
  auto viewed = table->view({{"x"}, {"x", {"2", "1"}}});
  REQUIRE(viewed);
  CHECK(viewed->cells(0).data() == own.data());
  CHECK(viewed->cells(1).front() == 1);
  CHECK(table->read({{"x"}})->columns[0].back() == 2);
  CHECK(drop_incomplete_rows(*viewed) == 1);
  CHECK(viewed->columns == std::vector<numbers>{{1, 2}, {1, 0}});
  CHECK(std::isnan(own[1]));
  CHECK_FALSE(column_table::from_columns("frame", {{"x", {1, 2, 3}, {}, own}}));
}
