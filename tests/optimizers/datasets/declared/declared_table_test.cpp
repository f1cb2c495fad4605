#include "optimizers/datasets/declared/declared_table.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace starling;

namespace {

const optimizers::declared_schema patients{
    {{.name = "age", .mean = 50, .deviation = 10, .fill = 40},
     {.name = "sex", .words = {"f", "m"}}},
    {"well", "ill"}};

std::string error_of(const std::string& table, const optimizers::declared_schema& schema) {
  const auto read = optimizers::read_declared_table(table, {}, schema);
  REQUIRE_FALSE(read);
  return to_string(read.error());
}

}  // namespace

TEST_CASE("a declared table takes its inputs, scales and fill values from the schema alone") {
  const auto read = optimizers::read_declared_table(
      "id;sex;age;outcome\n1;m;70;ill\n2;zebra;;well\n3;f;50;quagga\n", {}, patients);
  REQUIRE(read);
  CHECK(read->train->feature_names == std::vector<std::string>{"age", "sex=f", "sex=m"});
  CHECK(read->train->inputs == std::vector<float>{2, 0, 1, -1, 0, 0});
  CHECK(read->train->targets == std::vector<float>{1, 0});
  CHECK(read->train->class_names == patients.classes);
  REQUIRE(read->remarks.size() == 2);
  for (const auto& remark : read->remarks) CHECK(remark.ends_with(": 1"));
}

TEST_CASE("a declared regression target is scaled as declared") {
  const auto read = optimizers::read_declared_table(
      "x,y\n1,30\n", {.regression = true}, {{{"x"}, {.name = "y", .mean = 10, .deviation = 4}}});
  REQUIRE(read);
  CHECK(read->train->targets == std::vector<float>{5});
  CHECK(read->train->classes == 0);
}

TEST_CASE("the template for an undeclared table is the same whatever its rows are") {
  const auto message = error_of("age,sex,outcome\n71,f,ill\n", {});
  CHECK(message == error_of("age,sex,outcome\nold,3,well\n9,m,ill\n", {}));
  CHECK(message.find("- {name: \"age\", mean: MEAN, deviation: DEVIATION, fill: FILL}") !=
        std::string::npos);
}

TEST_CASE("a table that does not fit its declaration is refused without quoting a cell") {
  const auto word = error_of("age,sex,outcome\nzebra,f,ill\n", patients);
  CHECK(word.find("a number in column 'age'") != std::string::npos);
  CHECK(word.find("zebra") == std::string::npos);
  CHECK(error_of("age;sex;outcome\n1,234;f;ill\n", patients).find("data.decimal") !=
        std::string::npos);
  CHECK(error_of("age,sex,outcome,note\n1,f,ill,x\n", patients).find("column 'note'") !=
        std::string::npos);
  CHECK(optimizers::read_declared_table("age,sex,outcome,\n1,f,ill,\n", {}, patients));
  CHECK(error_of("sex,outcome\nf,ill\n", patients).find("age") != std::string::npos);
  CHECK(error_of("age,sex,outcome\n1,f\n", patients).find("3 columns") != std::string::npos);
  CHECK(error_of("sex,age\nf,1\n", patients).find("is the label") != std::string::npos);
  CHECK(error_of("age,sex,outcome\n1,\xE9,ill\n", patients).find("data.encoding") !=
        std::string::npos);
}
