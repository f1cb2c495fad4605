#include "optimizers/datasets/columns/mapped_source.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

/// The kind, and each cell with its label.
std::string after_mapping(typed_column column, const std::string& rules) {
  const auto source = std::make_shared<stored_source>();
  source->names = {"x"};
  const auto rows = column.size();
  source->all = finished_columns({std::move(column)}, rows);
  const auto out = mapped(source, parse_mapping("x: {" + rules + '}'))->read({0}).columns[0];
  using kind = typed_column::kind;
  std::string all = out->what == kind::text   ? "texts"
                    : out->what == kind::date ? "dates"
                                              : "numbers";
  std::string buffer;
  for (std::size_t row = 0; row < rows; ++row) {
    const std::string code(out->stored(row, buffer));
    all += '|' + code + (out->labels.contains(code) ? '=' + out->labels.at(code) : "");
  }
  return all + (out->remark.empty() ? "" : " (" + out->remark + ')');
}

typed_column zero_to_three(decltype(typed_column::labels) labels) {
  typed_column column;
  column.labels = std::move(labels);
  for (const double code : {0, 1, 2, 3}) column.add(code);
  return column;
}

typed_column column_of_texts(std::initializer_list<const char*> texts, bool is_guessed = false) {
  typed_column column;
  column.is_guessed = is_guessed;
  for (const auto* text : texts) column.add_text(text);
  return column;
}

}  // namespace

TEST_CASE("a mapping keeps a labelled number a number") {
  const auto drinks = zero_to_three({{"0", "None"}});
  CHECK(after_mapping(drinks, "factor: 7") == "numbers|0=None|7|14|21");
  CHECK(after_mapping(drinks, "values: {3: 4.0}") == "numbers|0=None|1|2|4");
  CHECK(after_mapping(zero_to_three({{"0", "-"}, {"2", "top"}, {"3", "Unknown"}}), "offset: 1") ==
        "numbers|1=-|2|3=top| ('Unknown' counts as missing)");
  CHECK(after_mapping(zero_to_three({{"0", "None"}, {"3", "Many"}}), "values: {Many: 5}") ==
        "numbers|0|1|2|5");
}

TEST_CASE("a mapping takes the labels where they say more than their codes") {
  const auto doses = zero_to_three({{"0", "5 mg"}, {"1", "10 mg"}, {"2", "20 mg"}, {"3", "40 mg"}});
  CHECK(after_mapping(doses, "factor: 2") == "numbers|10|20|40|80");
  const auto grades = zero_to_three({{"0", "None"}, {"1", "low"}, {"2", "mid"}, {"3", "high"}});
  CHECK(after_mapping(grades, "values: {mid: high}") == "texts|None|low|high|high");
  CHECK(after_mapping(grades, "values: {low: 2}") == "texts|0|2|mid|high");
}

TEST_CASE("a mapping does not guess a typed text") {
  CHECK(after_mapping(column_of_texts({"0389", "389", "-"}), "values: {389: deaf}") ==
        "texts|0389|deaf|- (the text '0389' is not '389')");
  CHECK(after_mapping(column_of_texts({"0389", "389"}, true), "values: {389: deaf}") ==
        "texts|deaf|deaf");
  CHECK(after_mapping(column_of_texts({"+", "-"}), "values: {'+': 1, '-': 0}") == "numbers|1|0");
  CHECK(after_mapping(column_of_texts({"1.5", "NA", "9.0"}), "factor: 2, missing: [9]") ==
        "numbers|3|| ('NA' counts as missing)");
  CHECK(after_mapping(column_of_texts({"1.2.2003", ""}), "date: dmy") == "dates|2003-02-01|");
}
