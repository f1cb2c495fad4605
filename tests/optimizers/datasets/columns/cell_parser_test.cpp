#include "optimizers/datasets/columns/cell_parser.hpp"

#include <doctest/doctest.h>

#include "optimizers/datasets/columns/table_check.hpp"

using namespace starling::optimizers;

namespace {

column_table table_of_texts(std::vector<std::string> texts) {
  return *column_table::from_columns("frame", {{"x", {}, std::move(texts)}});
}

/// The values, and then the remarks.
std::string parsed_cells(const column_table& table, const column_request& request) {
  const auto read = table.read({request});
  if (!read) return "rejected";
  std::string all;
  for (const double x : read->columns[0]) all += exact_field(x) + ' ';
  for (const auto& remark : read->remarks) all += '(' + remark.substr(remark.find(':') + 2) + ')';
  return all;
}

column_request equal_to(const std::string& text) {
  return {.name = "x", .levels = {text}, .read_as = column_request::form::match};
}

}  // namespace

TEST_CASE("a typed text is not the number that it spells") {
  const auto codes = table_of_texts({"0389", "389", "389.0", ""});
  CHECK(parsed_cells(codes, equal_to("0389")) ==
        "0 -1 -1 nan (the text '389' is not '0389')(the text '389.0' is not '0389')");
  CHECK(parsed_cells(codes, {"x", {"389", "0389"}}) == "rejected");
  CHECK(parsed_cells(codes, {"x", {"389", "0389"}, false, {}, {"389.0"}})
            .starts_with("1 0 nan nan (the text '0389' is not '389.0')"));
  CHECK(parsed_cells(codes, {"x"}) == "389 389 389 nan (texts such as '0389' are read as numbers)");
  CHECK(parsed_cells(table_of_texts({"Male", "true"}), equal_to("male")) == "0 -1 ");
}

TEST_CASE("a typed text is missing only where it would otherwise be an error") {
  const auto signs = table_of_texts({"+", "-", ""});
  CHECK(parsed_cells(signs, equal_to("+")).starts_with("0 -1 nan ('-' is a text"));
  CHECK(parsed_cells(signs, {"x", {}, true}) == "1 1 nan ");
  CHECK(parsed_cells(signs, {"x", {"+"}}) == "0 nan nan ('-' counts as missing)");
  CHECK(parsed_cells(table_of_texts({"1.5", "NA", "99.0"}), {"x", {}, false, {}, {"99"}}) ==
        "1.5 nan nan ('NA' counts as missing)");
  CHECK_FALSE(parsed_cells(table_of_texts({"NA"}), {"x", {}, false, column_request::form::hash})
                  .starts_with("nan"));
}

TEST_CASE("a text format is guessed") {
  const auto table = *column_table::parse("x,y\n0389,1\n389,2\n-,4\n", {});
  CHECK(parsed_cells(table, equal_to("0389")) == "0 0 nan ");
}

TEST_CASE("a dictionary accepts the typed texts that count as missing") {
  for (const auto* declared : {"x: {type: number, missing: [99]}", "x: {levels: [1, '99.0']}"})
    CHECK(check_table(table_of_texts({"1", "NA", "99.0"}), parse_dictionary(declared))->empty());
}
