#include "optimizers/core/data/table_schema.hpp"

#include <doctest/doctest.h>

#include <cmath>

using starling::optimizers::fit_table;
using starling::optimizers::table_schema;

namespace {

const table_schema people{.inputs = {"age", "age missing", "sex=f", "sex=m"},
                          .label = "state",
                          .classes = {"ill", "well"},
                          .scaling = {{40, 0, 0, 0}, {0.1F, 1, 1, 1}, {50, NAN, NAN, NAN}}};

std::string refusal(const std::string& text) {
  const auto out = fit_table(text, people, {.path = "new.csv"});
  REQUIRE_FALSE(out);
  return to_string(out.error());
}

}  // namespace

TEST_CASE("another table becomes what the first was, whatever the order of its columns") {
  const auto out = fit_table("town,state,sex,age\nx,well,f,60\ny,ill,M,\nz,,d,30\n", people, {});
  REQUIRE(out);
  const auto& e = out->examples;
  CHECK(e.inputs == std::vector<float>{2, 0, 1, 0, 1, 1, 0, 1, -1, 0, 0, 0});
  CHECK(e.targets[0] == 1);
  CHECK(e.targets[1] == 0);
  CHECK(std::isnan(e.targets[2]));
  REQUIRE(out->remarks.size() == 1);
  CHECK(out->remarks[0] == "'sex' has words that were not learned from, in 1 row: 'd'");
}

TEST_CASE("a table without a label has examples, too") {
  const auto out = fit_table("age;sex;town\n60,5;f;x\n20,5;m;y\n", people, {});
  REQUIRE_MESSAGE(out, to_string(out.error()));
  CHECK(out->examples.inputs[0] == doctest::Approx(2.05));
  CHECK(std::isnan(out->examples.targets[1]));
}

TEST_CASE("classes that are numbers are known in every spelling, and strange ones are named") {
  table_schema s{.inputs = {"x"}, .label = "y", .classes = {"1", "2"}};
  const auto out = fit_table("x,y\n1,2.0\n2,1\n3,7\n", s, {});
  REQUIRE(out);
  CHECK(out->examples.targets[0] == 1);
  CHECK(out->examples.targets[1] == 0);
  CHECK(std::isnan(out->examples.targets[2]));
  REQUIRE(out->remarks.size() == 1);
  CHECK(out->remarks[0] == "'y' has classes that the model does not know, in 1 row: '7'");
}

TEST_CASE("real targets are scaled as they were") {
  table_schema s{.inputs = {"x"}, .label = "price", .target = {100, 0.01F}};
  const auto out = fit_table("x,price\n1,300\n2,100\n", s, {});
  REQUIRE(out);
  CHECK(out->examples.targets == std::vector<float>{2, 0});
}

TEST_CASE("a missing column and one that holds something else are refused by name") {
  CHECK(refusal("sex,state\nf,ill\nm,well\n") ==
        "new.csv: expected one column named 'age', found none (there are sex, state)");
  CHECK(refusal("age,sex,state\n4,f,ill\nold,m,well\n").find("line 3") != std::string::npos);
}

TEST_CASE("inputs without names are the columns beside the label, in their order") {
  const table_schema s{.inputs = {}, .unnamed = 2, .classes = {"0", "1"}};
  const auto out = fit_table("a,label,b\n1,0,2\n3,1,4\n", s, {});
  REQUIRE(out);
  CHECK(out->label == "label");
  CHECK(out->examples.inputs == std::vector<float>{1, 2, 3, 4});
  CHECK(out->examples.targets == std::vector<float>{0, 1});
  const auto more = fit_table("a,b,c\n1,0,2\n3,1,4\n", s, {});
  REQUIRE_FALSE(more);
  CHECK(to_string(more.error()).find("expected 2 columns of inputs, found 3") != std::string::npos);
}

TEST_CASE("one row is enough, and one column") {
  const table_schema word{.inputs = {"town=x", "town=y"}, .label = "kind", .classes = {"a", "b"}};
  const auto row = fit_table("town\ny\n", word, {});
  REQUIRE(row);
  CHECK(row->label.empty());
  CHECK(row->examples.inputs == std::vector<float>{0, 1});
  const auto number = fit_table("x\n2.5\n3\n", {.inputs = {"x"}, .label = "y"}, {});
  REQUIRE(number);
  CHECK(number->examples.inputs == std::vector<float>{2.5, 3});
}

TEST_CASE("a row of separators alone is an example, a blank line is none") {
  const auto out = fit_table("age,sex\n60,f\n,\n\n20,m\n", people, {});
  REQUIRE(out);
  REQUIRE(out->examples.size() == 3);
  CHECK(out->examples.inputs[5] == 1);  // age missing
  CHECK(out->examples.inputs[11] == 1);
}
