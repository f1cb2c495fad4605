#include "optimizers/datasets/dictionary/mapping.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

TEST_CASE("a dictionary keeps its declarations through its text") {
  const auto variables = parse_dictionary(
      "age: {type: integer, unit: years, range: [18, 110], missing: [-9]}\n"
      "sex: {levels: [F, M]}\nday: date");
  CHECK(to_text(variables) ==
        R"({"age":{"type":"integer","unit":"years","range":[18.0,110.0],"missing":["-9"]},)"
        R"("sex":{"type":"category","levels":["F","M"]},"day":{"type":"date"}})");
  CHECK(to_text(parse_dictionary(to_text(variables))) == to_text(variables));
}

TEST_CASE("a mistake in a dictionary or a mapping is rejected with its key") {
  for (const std::string text :
       {"a: real", "a: {levels: [x]}", "a: {levels: [x, x]}", "a: {range: [2, 1]}",
        "a: {type: date, unit: d}", "a: {units: d}", "a: text\na: text"}) {
    CAPTURE(text);
    CHECK_THROWS_WITH_AS(parse_dictionary(text), doctest::Contains("a"), dictionary_error);
  }
  for (const std::string text :
       {"a: {factor: 0}", "a: {factor: '0,1'}", "a: {date: ymd}", "a: {date: dmy, factor: 2}",
        "a: {values: {x: y}, missing: [x]}", "a: '?'", "a: [b]", "a: {values: {x: }}"}) {
    CAPTURE(text);
    CHECK_THROWS_WITH_AS(parse_mapping(text), doctest::Contains("a"), dictionary_error);
  }
  CHECK_THROWS_WITH_AS(parse_mapping("a: 'x\nb: y\n"), doctest::Contains("never closed"),
                       dictionary_error);
  CHECK_THROWS_AS(parse_mapping(std::string(dictionary_bytes_max + 1, ' ')), dictionary_error);
}
