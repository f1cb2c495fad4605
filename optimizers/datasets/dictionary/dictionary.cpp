#include "optimizers/datasets/dictionary/dictionary.hpp"

#include <nlohmann/json.hpp>

#include "optimizers/datasets/dictionary/yaml_entry.hpp"

namespace starling::optimizers {

namespace {

using variable_kind = starling::dataset::variable::kind;

const std::vector<std::string>& variable_kinds() {
  static const std::vector<std::string> all{"text",   "number",   "integer",
                                            "binary", "category", "date"};
  return all;
}

variable_kind kind_named(const yaml_entry& given) {
  const auto found = std::ranges::find(variable_kinds(), given.text());
  if (found == variable_kinds().end())
    given.reject("unknown type (accepted: " + messages::listed(variable_kinds()) + ')');
  return static_cast<variable_kind>(found - variable_kinds().begin());
}

starling::dataset::variable read_variable(const yaml_entry& given) {
  starling::dataset::variable made{given.name};
  std::optional<variable_kind> type;
  if (given.value.IsScalar()) {
    type = kind_named(given);
  } else {
    for (const auto& key : given.entries({"type", "levels", "unit", "range", "missing"})) {
      if (key.name == "type") type = kind_named(key);
      if (key.name == "levels") made.levels = key.texts();
      if (key.name == "unit") made.unit = key.text();
      if (key.name == "missing") made.missing = key.texts();
      if (key.name != "range") continue;
      for (const auto& bound : key.items()) made.range.push_back(bound.number());
      if (made.range.size() != 2 || made.range[0] > made.range[1])
        key.reject("expected [LEAST, GREATEST]");
    }
  }
  made.type = type.value_or(made.levels.empty() ? variable_kind::number : variable_kind::category);
  const std::set distinct(made.levels.begin(), made.levels.end());
  if (made.type == variable_kind::category
          ? distinct.size() < std::max<std::size_t>(made.levels.size(), 2)
          : !made.levels.empty())
    given.reject("a category needs two or more different levels, and no other type has any");
  const bool is_measured =
      made.type == variable_kind::number || made.type == variable_kind::integer;
  if (!is_measured && (!made.range.empty() || !made.unit.empty()))
    given.reject("only a number or an integer has a unit and a range");
  return made;
}

}  // namespace

dictionary parse_dictionary(const std::string& text) {
  dictionary variables;
  for (const auto& one : yaml_entry::parse(text).entries()) variables.push_back(read_variable(one));
  return variables;
}

std::string to_text(const dictionary& variables) {
  auto all = nlohmann::ordered_json::object();
  for (const auto& one : variables) {
    auto& entry = all[one.name] = {{"type", to_string(one.type)}};
    if (!one.levels.empty()) entry["levels"] = one.levels;
    if (!one.unit.empty()) entry["unit"] = one.unit;
    if (!one.range.empty()) entry["range"] = one.range;
    if (!one.missing.empty()) entry["missing"] = one.missing;
  }
  return all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string to_string(variable_kind type) {
  return variable_kinds().at(static_cast<std::size_t>(type));
}

}  // namespace starling::optimizers
