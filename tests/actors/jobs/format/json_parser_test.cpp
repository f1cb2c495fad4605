#include <doctest/doctest.h>

#include "actors/jobs/format/json_text.hpp"
#include "messages/types/random.hpp"

using namespace starling::actors;

namespace {

/// The object as text, or the reason for which it is rejected.
std::string parsed(const std::string& text) try {
  return parse_object(text).dump();
} catch (const job_error& error) {
  return std::string(to_string(error.fault));
}

std::string parsed_by_nlohmann(const std::string& text) {
  const auto value = json_value::parse(text, nullptr, false);
  return value.is_object() ? value.dump() : "malformed";
}

const std::string long_string = '"' + std::string(64, 'A') + '"';

}  // namespace

TEST_CASE("JSON is read as nlohmann alone reads it") {
  const auto check = [](const std::string& value) {
    CAPTURE(value);
    const auto text = R"({"a": [7, 8], "b": )" + value + R"(, "a": [9]})";
    CHECK(parsed(text) == parsed_by_nlohmann(text));
  };
  for (const char* value : {"[0]", "[ 1 ]", "[[0], [1], 0]", "[]", R"("[0]")", R"("\"[0]\\")"})
    check(value);
  for (const char* value : {"[-0]", "[01]", "[-01]", "[1,]", "[+1]", "[1 2]", "[1.]", "[1.e2]"})
    check(value);
  for (const char* value : {"[1e]", "[1, 2.5, -0.0, 0.1E+2]", "[1e-999]", "[1e999]"}) check(value);
  for (const char* value : {"[9223372036854775807]", "[9223372036854775808]"}) check(value);
  for (const char* end : {"\"", "\"[0]", "\xff\"", "\\n\xc3\xa4\""})
    check('"' + std::string(64, 'A') + end);
  check('{' + long_string + ":[0]}");
  CHECK(parsed("\xef\xbb\xbf{}") == "{}");
  CHECK(parsed(std::string("{}\0x", 4)) == "malformed");
}

TEST_CASE("damaged JSON is read or rejected as by nlohmann alone") {
  const auto sample = R"({"a":[0],"b":[[1],[-20, 3.5e1],{"c\"":[1]}],"d":)" + long_string + "}";
  constexpr std::string_view alphabet = "[]{}\",:\\-.e012 \n";
  starling::messages::random_source random(3);
  int accepted = 0;
  for (int i = 0; i < 3000; ++i) {
    auto text = sample;
    for (int change = 0; change < 2; ++change)
      text.replace(random() % text.size(), i % 2, 1, alphabet[random() % alphabet.size()]);
    CAPTURE(text);
    const auto result = parsed(text);
    REQUIRE(result == parsed_by_nlohmann(text));
    if (result != "malformed") ++accepted;
  }
  CHECK(accepted > 300);
}

TEST_CASE("JSON has at most 16 levels and four million values") {
  const auto nested = [](std::size_t arrays) {
    return "{\"a\":" + std::string(arrays, '[') + '1' + std::string(arrays, ']') + '}';
  };
  CHECK(parsed(nested(15)) == nested(15));
  CHECK_THROWS_WITH(parse_object(nested(16)), "the JSON is nested deeper than 16 levels");
  CHECK(parsed("{\"a\":[" + std::string(4 << 20, ',')) == "too_large");
}

TEST_CASE("a syntax error is reported at its position in the original text") {
  CHECK_THROWS_WITH(parse_object("{\"a\":" + long_string + "?}"),
                    doctest::Contains("this is not JSON: parse error at line 1, column 72"));
}
