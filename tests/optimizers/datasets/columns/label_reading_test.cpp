#include "optimizers/datasets/columns/label_reading.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

/// What stands for the codes 1, 2 and 9, and what a warning says of that.
std::string reading_of(decltype(typed_column::labels) labels, const column_request& request = {}) {
  typed_column column;
  column.labels = std::move(labels);
  label_reading reading(column, request);
  std::string all;
  for (const auto* code : {"1", "2", "9"}) all.append(reading.text_of(code)) += '|';
  column_values remarks;
  reading.add_remarks(remarks);
  for (const auto& one : remarks.causes)
    all += one.second.cause == starling::run_cause::codes_as_numbers ? "by codes" : "by labels";
  return all;
}

}  // namespace

TEST_CASE("labels that mean yes and no win over their codes") {
  CHECK(reading_of({{"1", "Yes"}, {"2", "No"}}) == "yes|no|9|by labels");
  CHECK(reading_of({{"1", "1. Nein"}, {"2", "2. Ja"}, {"9", "unknown"}}) ==
        "no|yes|unknown|by labels");
  CHECK(reading_of({{"1", "ja"}, {"2", "nein"}}, {"died", {"0", "1"}}) == "yes|no|9|");
}

TEST_CASE("codes are numbers only with a warning, and declared levels choose the labels") {
  const decltype(typed_column::labels) sexes{{"1", "male"}, {"2", "female"}};
  CHECK(reading_of(sexes) == "1|2|9|by codes");
  CHECK(reading_of(sexes, {"sex", {"female", "male"}}) == "male|female|9|");
  CHECK(reading_of(sexes, {"sex", {"1", "2"}}) == "1|2|9|");
  CHECK(reading_of({{"1", "low"}, {"2", "low"}}, {"grade", {"low", "high"}}) == "low|low|9|");
}

TEST_CASE("a label that is a dash does not make its code missing") {
  CHECK(reading_of({{"1", "+"}, {"2", "-"}, {"9", "unknown"}}) == "1|2||by codes");
}
