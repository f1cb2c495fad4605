#include "optimizers/datasets/schema/naming_rule.hpp"

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/schema/member_schema.hpp"
#include "optimizers/datasets/table/column_roles.hpp"

namespace starling::optimizers {
namespace {

/// Equal for all spellings that the sites may unify.
std::string spelling_key(const std::string& word) {
  if (const auto truth = read_boolean(word)) return *truth ? "1" : "0";
  return comparable_word(word);
}

std::pair<std::string, std::string> category_key(const std::string& input) {
  const auto name = parse_input_name(input);
  return {in_small_letters(name.column), spelling_key(name.word)};
}

}  // namespace

naming_rule::naming_rule(std::size_t smallest_cell, const shared_names& shared)
    : smallest_cell_(smallest_cell) {
  for (const auto& input : shared.inputs) categories_.insert(category_key(input));
  for (const auto& name : shared.classes) classes_.insert(spelling_key(name));
}

bool naming_rule::is_shared(const std::string& input) const {
  return categories_.contains(category_key(input));
}

bool naming_rule::allows_category(const std::string& input, std::size_t rows) const {
  return rows >= told_rows_min && (rows >= smallest_cell_ || is_shared(input));
}

bool naming_rule::allows_class(const std::string& name, std::size_t rows) const {
  return rows >= told_rows_min && (rows >= smallest_cell_ || classes_.contains(spelling_key(name)));
}

}  // namespace starling::optimizers
