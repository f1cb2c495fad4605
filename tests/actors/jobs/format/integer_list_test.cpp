#include "actors/jobs/format/integer_list.hpp"

#include <doctest/doctest.h>

using starling::actors::read_integer_list;

TEST_CASE("a job's integers may be written as NumPy, JSON and Windows write them") {
  using namespace std::string_literals;
  for (const auto& text :
       {"2\n-3\n"s, "2.0\r\n-3.0\r\n"s, "2.000000000000000000e+00 -3.000000000000000000e+00"s,
        "[2, -3]"s, "\xef\xbb\xbf+2;\"-3\""s,
        "\xff\xfe"
        "2\0\n\0-\0"
        "3\0"s}) {
    CAPTURE(text);
    const auto read = read_integer_list(text);
    REQUIRE(read);
    CHECK(read->items == std::vector<std::int32_t>{2, -3});
    CHECK(read->remark.empty());
  }
}

TEST_CASE("what is no 32-bit integer is rejected with its line") {
  for (const std::string word : {"2.5", "2147483648", "1e10", "nan", "inf", "x", "+-1"}) {
    const auto read = read_integer_list("1\n" + word);
    REQUIRE_FALSE(read);
    CHECK(read.error().line == 2);
  }
}

TEST_CASE("numbers that may have thousands separators are counted aloud") {
  CHECK(
      read_integer_list("1,201\n1,601\n1,801\n")->remark.starts_with("read 6 numbers; in '1,201'"));
  for (const char* text :
       {"7\n1 201\n", "1.000", "", "2,0\n3,0", "-1,234,567", "7 1,201", "\"1,201\""}) {
    CAPTURE(text);
    CHECK_FALSE(read_integer_list(text)->remark.empty());
  }
  for (const char* text : {"1,2,3", "1, 201", "[1,201]", "1201,601"}) {
    CAPTURE(text);
    CHECK(read_integer_list(text)->remark.empty());
  }
}
