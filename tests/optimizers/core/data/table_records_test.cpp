#include "optimizers/core/data/table_records.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace starling::optimizers;

namespace {

using table = std::vector<std::vector<std::string>>;

table records(std::string_view text, char separator = ',') {
  table_records reader(text, separator);
  table out;
  for (;;) {
    const auto more = reader.next();
    REQUIRE(more);
    if (!*more) return out;
    out.emplace_back();
    for (std::size_t i = 0; i < reader.columns(); ++i) out.back().emplace_back(reader.field(i));
  }
}

table_fault refused(std::string_view text) {
  table_records reader(text, ',');
  for (;;) {
    const auto more = reader.next();
    if (!more) return more.error();
    REQUIRE(*more);
  }
}

}  // namespace

TEST_CASE("table records: fields are what lies between separators, without blanks around") {
  CHECK(records("a,b\n1, 2 \n") == table{{"a", "b"}, {"1", "2"}});
  CHECK(records("a;b,c\n", ';') == table{{"a", "b,c"}});
  CHECK(records("a\t b c\t\n", '\t') == table{{"a", "b c", ""}});
  CHECK(records("a") == table{{"a"}});
  CHECK(records("").empty());
}

TEST_CASE("table records: any number of blanks may part the columns") {
  CHECK(records("  a  b\tc \n1 2 3", ' ') == table{{"a", "b", "c"}, {"1", "2", "3"}});
  CHECK(records("\"a b\"  c\n", ' ') == table{{"a b", "c"}});
}

TEST_CASE("table records: a line ends with LF, CR or both") {
  const table expected{{"a", "b"}, {"1", "2"}, {"3", "4"}};
  CHECK(records("a,b\n1,2\n3,4\n") == expected);
  CHECK(records("a,b\r\n1,2\r\n3,4") == expected);
  CHECK(records("a,b\r1,2\r3,4\r") == expected);
  CHECK(records("a,b\r\n1,2\n3,4\r") == expected);
}

TEST_CASE("table records: those without a filled field are skipped") {
  CHECK(records("a,b\n\n , \n  \n,,\n1,2\n,,,,\n") == table{{"a", "b"}, {"1", "2"}});
}

TEST_CASE("table records: quotes keep separators and line ends, two of them are one") {
  CHECK(records("\"a,\nb\",\"\"\"\"\n") == table{{"a,\nb", "\""}});
  CHECK(records("a\"b,\"\"\n") == table{{"a\"b", ""}});
  CHECK(records("\"a \"\"b\"\" c\",\" d \"\n") == table{{"a \"b\" c", "d"}});
  CHECK(records("3, \"a\" ,\"b\"\t\r\n") == table{{"3", "a", "b"}});
}

TEST_CASE("table records: a record knows the line on which it begins, and where") {
  table_records reader("a\n\n\"b\r\nc\"\rd\n", ',');
  std::vector<std::uint64_t> lines;
  while (*reader.next()) lines.push_back(reader.line());
  CHECK(lines == std::vector<std::uint64_t>{1, 3, 5});
  table_records again("a\nb\nc\n", ',', {.offset = 2, .line = 2});
  REQUIRE(*again.next());
  CHECK(again.field(0) == "b");
  CHECK(again.line() == 2);
  CHECK(again.end().line == 3);
}

TEST_CASE("table records: an open quote and what follows a closed one are refused by line") {
  CHECK(refused("x\n1,\"a\n").line == 2);
  CHECK(refused("1,\"a\n").expected == "a closing quote");
  CHECK(refused("1,\"a\"b\n").found == "'b'");
}

TEST_CASE("table records: columns and bytes of a record have a limit") {
  CHECK(refused(std::string(table_columns_max, ',') + "\n").found == "more");
  const std::string endless(table_record_bytes_max + 1, 'x');
  CHECK(refused("1," + endless).found == "a longer one");
  CHECK(refused("1,\"" + endless + "\"").found == "a longer one");
}
