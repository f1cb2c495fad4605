#include "optimizers/datasets/table/column_roles.hpp"

#include <doctest/doctest.h>

using namespace starling;
using namespace starling::optimizers;
using places = std::vector<std::size_t>;

namespace {

/// Twelve rows: a counter, an identifier, a name, two kinds of words, a number, and what is the
/// same everywhere.
std::string leaves() {
  std::string text = "row,tree_id,name,colour,width,kind,remark\n";
  for (int i = 0; i < 12; ++i) {
    text += std::to_string(i) + "," + std::to_string((i * 7) % 12 + 100) + ",leaf no " +
            std::to_string(i) + "," + (i % 2 == 0 ? "red" : "green") + "," + std::to_string(i % 5) +
            ".5," + (i % 3 == 0 ? "ash" : "oak") + ",seen\n";
  }
  return text;
}

auto roles(const std::string& text, const starling::dataset::csv& options = {}) {
  const auto how = find_dialect(text, options);
  REQUIRE(how);
  const auto choice = choose_columns(how->names, options);
  REQUIRE(choice);
  const auto table = read_values(text, *how, *choice);
  REQUIRE(table);
  return assign_roles(*table, *choice, options.regression);
}

}  // namespace

TEST_CASE("column roles: what names or counts the rows is left out, and said once") {
  const auto found = roles(leaves());
  REQUIRE(found);
  CHECK(found->label == 5);
  CHECK(found->inputs == places{3, 4});
  CHECK(found->remarks ==
        std::vector<std::string>{"left out: 'row' (counts the rows); 'tree_id' (names the rows); "
                                 "'name' (words that hardly repeat); 'remark' (the same "
                                 "everywhere); data.columns keeps what it names"});
}

TEST_CASE("column roles: what the user names stays, whatever it holds") {
  using use = starling::dataset::column::use;
  const auto found = roles(leaves(), {.columns = {{"row", use::number}, {"name", use::text}}});
  CHECK(found->inputs == places{0, 2, 3, 4});
}

TEST_CASE("column roles: a counter stays where nothing else is left") {
  std::string text = "day,rain\n";
  for (int i = 1; i <= 20; ++i) text += std::to_string(i) + (i % 3 == 0 ? ",yes\n" : ",no\n");
  const auto found = roles(text);
  CHECK(found->inputs == places{0});
  CHECK(found->remarks.empty());
}

TEST_CASE(
    "column roles: a label with hardly a row for each value names its column and the way out") {
  std::string text;
  for (int i = 0; i < 20; ++i) {
    text +=
        std::to_string(i % 3 + 1) + ",1." + std::to_string(i) + "7,0." + std::to_string(i) + "3\n";
  }
  const auto wrong = roles(text);
  REQUIRE_FALSE(wrong);
  CHECK(wrong.error().expected ==
        "classes with some rows each in column '3', which was taken for the label; data.label "
        "names another, data.regression: true learns numbers");
  CHECK(wrong.error().found == "20 different values in 20 rows");
  CHECK(roles(text, {.label = "1"})->inputs == places{1, 2});
  CHECK(roles(text, {.regression = true})->label == 2);
}

TEST_CASE("column roles: where the last column can be no label, the only one of words is") {
  std::string text = "kind,width\n";
  for (int i = 0; i < 20; ++i) {
    text += (i % 2 == 0 ? "ash,0." : "oak,0.") + std::to_string(i * 37 + 11) + "\n";
  }
  CHECK(roles(text)->label == 0);
  CHECK(roles(text, {.regression = true})->label == 1);
}

TEST_CASE("column roles: one class, no input and words to regress on are refused") {
  CHECK(roles("x,y\n1,a\n2,a\n").error().found == "one");
  CHECK(roles("x,y\n1,a\n2,b\n", {.regression = true}).error().found == "'a'");
  CHECK(roles("x,y\na,1\nb,2\nc,1\nd,2\n").error().expected ==
        "a column to learn from besides 'y'");
}

TEST_CASE("column roles: a column that repeats the label under its name gives no answers away") {
  const auto found =
      roles("x,kind,kind.1,kinds\n1,ash,ash,2\n4,oak,oak,1\n2,ash,ash,1\n7,oak,oak,2\n",
            {.label = "kind"});
  REQUIRE(found);
  CHECK(found->inputs == places{0, 3});
  CHECK(found->remarks ==
        std::vector<std::string>{"left out: 'kind.1' (the label again); data.columns keeps what it "
                                 "names"});
}

TEST_CASE("column roles: a name tells an identifier, also in files that were written twice") {
  for (const char* name : {"StudentID", "Unnamed: 0", "customerId", "row_id"}) {
    CAPTURE(name);
    std::string text = name + std::string(",x,y\n");
    for (int i = 0; i < 12; ++i) {
      text +=
          std::to_string(i * 7 % 12) + "," + std::to_string(i % 4) + (i % 3 == 0 ? ",p\n" : ",q\n");
    }
    CHECK(roles(text)->inputs == places{1});
  }
}

TEST_CASE("column roles: where nothing is left to learn from, that says why") {
  const auto none = roles("kind,text\nham,go home\nspam,win now\nham,call me\n", {.label = "kind"});
  REQUIRE_FALSE(none);
  CHECK(none.error().found.starts_with("none; left out: 'text' (words that hardly repeat)"));
}

TEST_CASE("column roles: remarks that few rows have are no label") {
  std::string text = "x,kind,remark\n";
  for (int i = 0; i < 24; ++i) {
    text += std::to_string(i % 5) + (i % 2 == 0 ? ",ash," : ",oak,") +
            (i == 3   ? "late"
             : i == 9 ? "ok"
                      : "") +
            "\n";
  }
  CHECK(roles(text)->label == 1);
  CHECK(roles(text, {.label = "remark"})->label == 2);
}

TEST_CASE("column roles: numbers that are left out for the words among them say which") {
  std::string text = "x,y,kind\n";
  for (int i = 0; i < 24; ++i) {
    text += std::to_string(i % 5) + "," + (i % 4 == 0 ? "low " : "") + std::to_string(i * 7) +
            (i % 2 == 0 ? ",ash\n" : ",oak\n");
  }
  const auto found = roles(text);
  REQUIRE(found->remarks.size() == 1);
  CHECK(found->remarks[0].starts_with(
      "left out: 'y', where 'low 0' is not a number (words that hardly repeat)"));
}
