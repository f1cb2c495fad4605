#include "actors/core/topology/edge_text.hpp"

#include <doctest/doctest.h>

#include <sstream>

#include "tests/support/utf16.hpp"

using starling::actors::edge_words;
using starling::actors::foreign_format;
using support::as_utf16;
using words = std::vector<std::string_view>;

namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::istringstream from(text);
  starling::actors::text_lines lines(from);
  std::vector<std::string> all;
  for (std::string line; lines.next(line);) all.push_back(line);
  return all;
}

}  // namespace

TEST_CASE("the lines of a text are the same from whichever machine it comes") {
  const std::vector<std::string> expected{"0 1", "", "1 2"};
  for (const std::string ending : {"\n", "\r\n", "\r"}) {
    const std::string text = "0 1" + ending + ending + "1 2";
    CHECK(lines_of(text) == expected);
    CHECK(lines_of(text + ending) == expected);
    CHECK(lines_of("\xef\xbb\xbf" + text) == expected);
  }
  CHECK(lines_of("\xff\xfe" + as_utf16("0 1\r\n\r\n1 2\r\n", false)) == expected);
  CHECK(lines_of("\xfe\xff" + as_utf16("0 1\n\n1 2", true)) == expected);
  CHECK(lines_of("\xfe\xff" + as_utf16("\xe9", true)) == std::vector<std::string>{"é"});
  CHECK(lines_of("").empty());
}

TEST_CASE("the words of an edge stand apart by blanks, tabs, commas or semicolons") {
  for (const auto* line : {"a b", "a\tb", " a , b", "a;b", "\"a\",\"b\"", "a b # back", "a b % c",
                           "a b {}", "a b {'weight': 0.5}", "a,b,{'w': 1, 'v': 2}"}) {
    CAPTURE(line);
    const auto found = edge_words(line);
    REQUIRE(found.size() >= 2);
    CHECK(found[0] == "a");
    CHECK(found[1] == "b");
  }
  CHECK(edge_words("0 1 0.5") == words{"0", "1", "0.5"});
  CHECK(edge_words("New York,Boston") == words{"New York", "Boston"});
  CHECK(edge_words("").empty());
  CHECK(edge_words(" \t").empty());
  CHECK(edge_words("# a comment").empty());
}

TEST_CASE("a graph in another format is known by its first line") {
  CHECK(foreign_format("%%MatrixMarket matrix coordinate") == "a Matrix Market file");
  CHECK(foreign_format("<?xml version='1.0'?>") == "XML, as GraphML and GEXF are");
  CHECK(foreign_format("0 1").empty());
  CHECK(foreign_format("% a comment").empty());
}

TEST_CASE("a header may say which columns are the nodes") {
  using starling::actors::node_columns;
  using two = std::pair<std::size_t, std::size_t>;
  CHECK(node_columns({"Id", "Source", "Target"}) == two{1, 2});
  CHECK(node_columns({"to", "from"}) == two{1, 0});
  CHECK(node_columns({"", "0", "1"}) == two{1, 2});
  CHECK_FALSE(node_columns({"ant", "bee"}));
  CHECK_FALSE(node_columns({"0", "1"}));
}
