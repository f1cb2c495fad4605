#include "optimizers/programs/statistics/cohort_options.hpp"

#include <algorithm>
#include <stdexcept>

#include "optimizers/programs/statistics/formula.hpp"

namespace starling::programs {

namespace {

std::pair<std::string, std::string> named_text(const std::string& option, const std::string& text) {
  const auto first = std::min(text.find_first_not_of(' '), text.size());
  const auto equals = text.find('=', text[first] == '`' ? text.find('`', first + 1) : first);
  auto name = text.substr(first, equals - first);
  name.erase(name.find_last_not_of(' ') + 1);
  std::erase(name, '`');
  if (equals == text.npos || name.empty())
    throw std::invalid_argument("--" + option + ": expected a column's name and =, found '" + text +
                                "'");
  return {name, text.substr(std::min(text.find_first_not_of(' ', equals + 1), text.size()))};
}

void check_expression(const std::string& option, const std::string& text) {
  try {
    static_cast<void>(optimizers::parse_row_expression(text).texts());
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument("--" + option + ": " + error.what());
  }
}

}  // namespace

cohort_texts::cohort_texts(const bundled_options& options) {
  for (const auto& text : option_values(options, "where")) {
    check_expression("where", text);
    where = where.empty() ? text : ('(' + where).append(") & (").append(text).append(")");
  }
  for (const auto& text : option_values(options, "derive")) {
    const auto [name, expression] = named_text("derive", text);
    check_expression("derive", expression);
    definitions.insert(definitions.end(), {name, expression});
  }
  auto formula = options.contains("formula") ? option_formula(options) : model_formula();
  for (const auto* option : {"cluster", "id"})
    std::ranges::copy(option_values(options, option), std::back_inserter(formula.strata));
  for (const auto& [name, expression] : formula.derived)
    definitions.insert(definitions.end(), {name, expression});
  for (const auto& column : std::set(formula.strata.begin(), formula.strata.end()))
    definitions.insert(definitions.end(), 2, hashed_column(column));
  for (const auto& text : option_values(options, "missing")) {
    const auto [name, list] = named_text("missing", text);
    for (const auto& code : option_names({{"missing", {list}}}, "missing"))
      codes.insert(codes.end(), {name, code});
  }
  parsed = optimizers::cohort::parse(where, definitions, codes);
}

void cohort_texts::record(const table_slot& table) const {
  attribute_map with;
  if (!where.empty()) with["where"] = text_attribute(where);
  if (!definitions.empty()) with["derive"] = texts_attribute(definitions);
  if (!codes.empty()) with["missing"] = texts_attribute(codes);
  if (!with.empty())
    table.owner().call(
        slot_call{role::data, table.slot(), table.place(), "Cohort", {}, {trigger_type()}, with});
}

std::vector<option_description> with_cohort_options(std::vector<option_description> own) {
  constexpr auto repeated = option_description::use::repeated;
  own.push_back({"where", "CONDITION", "Use only these rows, as in `age >= 18`", "", repeated});
  own.push_back(
      {"derive", "NAME=EXPRESSION", "Compute a column, as in `bmi=weight/height^2`", "", repeated});
  own.push_back(
      {"missing", "COLUMN=A,B", "The codes that stand for a missing value", "", repeated});
  return own;
}

}  // namespace starling::programs
