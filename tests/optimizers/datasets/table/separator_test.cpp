#include "optimizers/datasets/table/separator.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("separator: what parts all records alike, and leaves most numbers, parts the columns") {
  CHECK(*find_separator("a,b\n1,2\n3,4\n", {}) == ',');
  CHECK(*find_separator("a;b\n1,5;2\n3,5;4\n", {}) == ';');
  CHECK(*find_separator("1,5;2,25;x\n1,0;3,5;y\n", {}) == ';');
  CHECK(*find_separator("a\tb\n1\tlight green\n4\tdark green\n", {}) == '\t');
  CHECK(*find_separator("a|b\n1|2\n", {}) == '|');
  CHECK(*find_separator("1.5  2   x\n 3 4 y\n", {}) == ' ');
  CHECK(*find_separator("1,2,light green\n3,4,dark green\n", {}) == ',');
  CHECK(*find_separator("A title\n\na;b\n1;2\n3;4\n", {}) == ';');
}

TEST_CASE("separator: blanks before units part no columns") {
  CHECK(*find_separator("a;b;c\n1.234,56 \u20AC;30 %;x\n934,50 \u20AC;5 %;y\n", {}) == ';');
  CHECK(*find_separator("a,b,c\n12 kg,3 m,ash\n9 kg,4 m,oak\n", {}) == ',');
  CHECK(*find_separator("0,5 1,2 ash\n0,7 1,5 oak\n", {}) == ' ');
}

TEST_CASE("separator: two signs that fit alike are refused with the key that decides") {
  const auto either = find_separator("a;b,c\nd;e,f\n", {});
  REQUIRE_FALSE(either);
  CHECK(either.error().line == 1);
  CHECK(either.error().expected == "one sign between the columns; data.separator says which");
  CHECK(either.error().found == "',' and ';', which fit alike");
}

TEST_CASE("separator: a sample has the width of most records") {
  const auto sample = look_at("title\na,b\n1,2\n3\n5,6\n", ',', {});
  CHECK(sample.width == 2);
  CHECK(sample.records.size() == 5);
  CHECK(sample.records[2].place.line == 3);
  CHECK(sample.records[3].filled() == 1);
}

TEST_CASE("separator: a tab in every line parts the columns, and empty cells count") {
  CHECK(*find_separator("\tage\tdays\tnote\n0\t51\t7\t\n1\t62\t9\t\n", {}) == '\t');
  CHECK(*find_separator("age\tdays\tnote\n51\t7\tmoved\n62\t9\t\n70\t\t\n", {}) == '\t');
  CHECK(*find_separator("a;b;c;d;e;f\n2,5;;x;;y;1,3\n1,5;;x;;y;0,9\n", {}) == ';');
  CHECK(*find_separator("1 2\t3\n4 5\t6\n", {}) == ' ');
}
