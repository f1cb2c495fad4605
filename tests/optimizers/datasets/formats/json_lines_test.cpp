#include "optimizers/datasets/formats/json_lines.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/data/table_schema.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/text/sentences.hpp"

using namespace starling::optimizers;

namespace {

constexpr conversion_options json_limits{1'000, 5};

std::string json_error(const std::string& text) {
  const auto read = convert_json_lines(text, json_limits);
  REQUIRE_FALSE(read);
  return std::to_string(read.error().offset) + ": " + to_string(read.error());
}

}  // namespace

TEST_CASE("JSON keys are columns in any order, and rows stay on their lines") {
  const auto read = convert_json_lines(R"({"a": 1.5, "kind": "x, NaN}"}

{"a": NaN, "b": {"c": [true, 2]}, "kind": "\u00e9\""}
{"kind": null, "a": -3})",
                                       json_limits);
  REQUIRE(read);
  CHECK(read->names == std::vector<std::string>{"a", "b.c.1", "b.c.2", "kind"});
  CHECK(read->text == "1.5,,,\"x, NaN}\"\n\n,true,2,\"é\"\"\"\n-3,,,\n");
}

TEST_CASE("an array of JSON objects is a table, too") {
  const auto read = convert_json_lines(R"([{"a": 1}, {"a": 2}])", json_limits);
  REQUIRE(read);
  CHECK(read->text == "1\n2\n");
  CHECK(looks_like_json(" [\n {\"a\": 1}]"));
  CHECK(convert_json_lines("# export\n{\"a\": 1}\n// end", json_limits).value().text == "\n1\n");
  CHECK_FALSE(looks_like_json("[mm],[kg]\n1,2\n"));
  CHECK_FALSE(looks_like_json("{id},x\n1,2\n"));
}

TEST_CASE("what is wrong with JSON Lines is named with its line") {
  CHECK(json_error("{\"a\": 1}\n{'a': 2}").starts_with("2: expected valid JSON"));
  CHECK(json_error("{\"a\": 1}\r\n{\"a\": 2").starts_with("2: expected an object that ends"));
  CHECK(json_error("{\"a\": 1, \"a\": 2}") == "1: expected each key once, found 'a' twice");
  CHECK(json_error("{\"a\": 1}\n[1, 2]").starts_with("2: expected a JSON object for each row"));
  CHECK(json_error("[{\"a\": 1},").starts_with("1: expected a closing ']'"));
  CHECK(json_error("{\"a\": [1, 2, 3, 4, 5, 6]}").starts_with("1: expected at most 5 columns"));
  CHECK(
      json_error("{\"a\": " + std::string(99, '[') + "}").starts_with("1: expected values nested"));
}

TEST_CASE("JSON Lines give the examples that the same rows give as CSV") {
  std::string csv = "length,soil,kind\n";
  std::string lines;
  for (int i = 0; i < 30; ++i) {
    const auto length = std::to_string(i * 7 % 11) + ".125";
    const char* const soil = i % 3 == 0 ? "clay" : "sand";
    const char* const kind = i % 2 == 0 ? "ash" : "oak";
    csv.append(length).append(",").append(soil).append(",").append(kind).append("\n");
    lines.append("{\"length\": ").append(length).append(", \"soil\": \"").append(soil);
    lines.append("\", \"kind\": \"").append(kind).append("\"}\n");
  }
  const auto wanted = read_csv(csv, {}, 1).value();
  const auto found = read_csv(lines, {}, 1).value();
  CHECK(found.train->inputs == wanted.train->inputs);
  CHECK(found.train->targets == wanted.train->targets);
  const table_schema schema{wanted.train->feature_names, 0, "kind", {"ash", "oak"}, wanted.scaling};
  CHECK(fit_table(lines, schema, {}).value().examples.inputs ==
        fit_table(csv, schema, {}).value().examples.inputs);
  const auto texts =
      read_sentences(R"({"text": "a, b c", "label": "x"})", {.path = {}, .label = "label"});
  CHECK(texts.value().class_names == std::vector<std::string>{"x"});
}
