#include "messages/text/csv_field.hpp"

#include <doctest/doctest.h>

using starling::messages::csv_field;

TEST_CASE("what a spreadsheet would run as a formula gets an apostrophe") {
  for (const std::string text : {"=1+1", "@SUM(1)", "+A1", "-2+3", "-inf", " =1", "-1e"}) {
    CHECK(csv_field(text) == "'" + text);
  }
  CHECK(csv_field("=f(1,\"a\")") == "\"'=f(1,\"\"a\"\")\"");
  CHECK(csv_field("a;=1") == "\"a;=1\"");
}

TEST_CASE("numbers and ordinary text go into a CSV unchanged") {
  for (const std::string text : {"-1", "+1", "-0.5", "-1e-3", "-", "a=b", "größe", "A+"}) {
    CHECK(csv_field(text) == text);
  }
}

TEST_CASE("a CSV field has no control character but a quoted line feed") {
  CHECK(csv_field("\t=1\r\x1b[2J") == "?=1??[2J");
  CHECK(csv_field("a\nb") == "\"a\nb\"");
}
