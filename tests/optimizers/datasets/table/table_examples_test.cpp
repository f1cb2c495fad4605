#include "optimizers/datasets/table/table_examples.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>

using namespace starling;
using namespace starling::optimizers;
using floats = std::vector<float>;
using words = std::vector<std::string>;

namespace {

data_split examples(const std::string& text, const starling::dataset::csv& options = {}) {
  const auto how = find_dialect(text, options);
  REQUIRE(how);
  const auto choice = choose_columns(how->names, options);
  REQUIRE(choice);
  const auto table = read_values(text, *how, *choice);
  REQUIRE(table);
  const auto roles = assign_roles(*table, *choice, options.regression);
  REQUIRE(roles);
  const auto made = make_examples(*table, *roles, options, 1);
  REQUIRE(made);
  return *made;
}

/// The inputs of the training example whose first input is `first`.
floats row(const data_split& data, float first) {
  for (std::size_t i = 0; i < data.train->size(); ++i) {
    const auto inputs = data.train->input(i);
    if (inputs[0] == first) return {inputs.begin(), inputs.end()};
  }
  return {};
}

constexpr auto unscaled = starling::dataset::scaling::none;

}  // namespace

TEST_CASE("table examples: each word of a column is an input") {
  const auto data = examples("a,colour,y\n1,red,a\n2,green,b\n3,red,a\n4,green,b\n",
                             {.test_fraction = 0, .scale = unscaled});
  CHECK(data.train->feature_names == words{"a", "colour=green", "colour=red"});
  CHECK(data.train->class_names == words{"a", "b"});
  CHECK(row(data, 1) == floats{1, 0, 1});
  CHECK(row(data, 2) == floats{2, 1, 0});
}

TEST_CASE("table examples: a missing number is the median of the others, and marked") {
  const auto data = examples("a,age,y\n1,10,a\n2,,b\n3,20,a\n4,60,b\n5,40,a\n",
                             {.test_fraction = 0, .scale = unscaled});
  CHECK(data.train->feature_names == words{"a", "age", "age missing"});
  CHECK(row(data, 2) == floats{2, 30, 1});
  CHECK(row(data, 3) == floats{3, 20, 0});
  CHECK(std::isnan(data.scaling.missing[0]));
  CHECK(data.scaling.missing[1] == 30);
  CHECK(data.remarks == words{"missing: 1 in 'age', taken as 30"});
}

TEST_CASE("table examples: only training rows decide on words, medians and scales") {
  std::string text = "a,colour,y\n";
  for (int i = 0; i < 40; ++i) {
    text +=
        std::to_string(i * i) + (i % 2 == 0 ? ",red" : ",green") + (i % 4 < 2 ? ",a\n" : ",b\n");
  }
  const auto before = examples(text, {.test_fraction = 0.25});
  // The same table with another number and a new word in a row that is held out.
  const float held_out =
      before.test->input(0)[0] / before.scaling.factor[0] + before.scaling.offset[0];
  const auto n = std::to_string(static_cast<int>(std::lround(held_out)));
  const auto at = text.find("\n" + n + ",") + 1;
  text.replace(at, text.find('\n', at) - at, "1000000,blue,a");
  const auto after = examples(text, {.test_fraction = 0.25});
  CHECK(after.scaling.offset == before.scaling.offset);
  CHECK(after.scaling.factor == before.scaling.factor);
  CHECK(after.train->inputs == before.train->inputs);
  CHECK(after.train->feature_names == before.train->feature_names);
  CHECK(after.test->input(0)[1] == 0);
  CHECK(after.test->input(0)[2] == 0);
}

TEST_CASE("table examples: classes are numbered in sorted order, numbers by value") {
  const auto text =
      examples("x,y\n1,rose\n2,iris\n3,lily\n4,iris\n", {.test_fraction = 0, .scale = unscaled});
  CHECK(text.train->class_names == words{"iris", "lily", "rose"});
  const auto numbers =
      examples("x,y\n1,10\n2,9\n3,-1\n4,9.0\n", {.test_fraction = 0, .scale = unscaled});
  CHECK(numbers.train->class_names == words{"-1", "9", "10"});
  for (std::size_t i = 0; i < 4; ++i) {
    const auto x = static_cast<std::size_t>(numbers.train->input(i)[0]);
    CHECK(numbers.train->targets[i] == floats{0, 2, 1, 0, 1}[x]);
    CHECK(text.train->targets[i] == floats{0, 2, 0, 1, 0}[x]);
  }
}

TEST_CASE("table examples: rows without a label are left out, and said") {
  const auto data = examples("x,y\n1,a\n2,\n3,b\n4,a\n", {.test_fraction = 0});
  CHECK(data.train->size() == 3);
  CHECK(data.remarks == words{"left out: 1 row without a label, on line 3"});
}

TEST_CASE("table examples: a class with one row may be a slip, and is named") {
  std::string text = "x,kind\n";
  for (int i = 0; i < 30; ++i) text += std::to_string(i % 7) + (i % 2 == 0 ? ",ash\n" : ",oak\n");
  CHECK(examples(text).remarks.empty());
  CHECK(examples(text + "3,aash\n").remarks == words{"classes with one row each: 'aash'"});
}

TEST_CASE("table examples: a last row that adds up the others is none") {
  const std::string rows = "x,y,kind\n1,10,a\n2,,b\n4,30.5,a\n3,5,b\n5,1,a\n7,2,b\n";
  const auto examples_in = [](const data_split& data) {
    return data.train->size() + data.test->size();
  };
  for (const char* total : {"22,48.5,Total\n", "22,48.5,\n", ",48.5,Sum\n"}) {
    CAPTURE(total);
    const auto data = examples(rows + total);
    CHECK(examples_in(data) == 6);
    CHECK(data.train->class_names == words{"a", "b"});
    CHECK(std::ranges::count(data.remarks, "left out: the last row, which adds up the others") ==
          1);
  }
  for (const char* other : {"22,48.5,a\n", "22,40,c\n", "0,0,c\n"}) {
    CAPTURE(other);
    CHECK(examples_in(examples(rows + other)) == 7);
  }
  // Who says what every column is gets every row.
  using use = starling::dataset::column::use;
  CHECK(examples_in(examples(rows + "22,48.5,Total\n", {.columns = {{"*", use::number}}})) == 7);
}

TEST_CASE("table examples: real targets are scaled with the inputs") {
  const auto data =
      examples("x,y\n1,100\n2,200\n3,300\n4,400\n", {.test_fraction = 0, .regression = true});
  CHECK(data.train->classes == 0);
  CHECK(data.target.offset == 250);
  CHECK(data.target.factor == doctest::Approx(1 / std::sqrt(12500.0)));
  CHECK(*std::ranges::max_element(data.train->targets) ==
        doctest::Approx(150 / std::sqrt(12500.0)));
}

TEST_CASE("table examples: numbers in another unit count so many times, classes and words do not") {
  starling::dataset::csv options{.test_fraction = 0, .scale = unscaled};
  options.columns = {{"height", starling::dataset::column::use::number, 0.01F}};
  const auto data = examples("height,sex,y\n150,f,1\n200,m,2\n150,f,1\n200,m,2\n", options);
  CHECK(data.train->feature_names == words{"height", "sex=f", "sex=m"});
  CHECK(row(data, 1.5F) == floats{1.5F, 1, 0});
  CHECK(data.train->class_names == words{"1", "2"});
}

TEST_CASE("table examples: given scales count, whatever the rows hold") {
  starling::dataset::csv options{
      .test_fraction = 0, .regression = true, .scale = starling::dataset::scaling::given};
  options.given = {{"age", 40, 10}, {"y", 1, 2}};
  const auto data = examples("age,b,y\n50,7,5\n30,8,1\n60,9,3\n20,7,7\n", options);
  CHECK(row(data, 1) == floats{1, 7});
  CHECK(row(data, -2) == floats{-2, 7});
  CHECK(data.scaling.offset == floats{40, 0});
  CHECK((data.target.offset == 1 && data.target.factor == 0.5F));
}
