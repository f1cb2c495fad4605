#include "optimizers/datasets/columns/cohort.hpp"

#include <algorithm>
#include <stdexcept>

namespace starling::optimizers {

cohort cohort::parse(const std::string& where, const std::vector<std::string>& definitions,
                     const std::vector<std::string>& codes) {
  if (definitions.size() % 2 != 0 || codes.size() % 2 != 0 || definitions.size() > 400 ||
      codes.size() > 2000)
    throw std::invalid_argument(
        "expected at most 200 derived columns and 1,000 missing-value codes");
  cohort made;
  if (!where.empty()) made.filter = parse_row_expression(where);
  for (std::size_t i = 0; i < definitions.size(); i += 2) {
    if (made.find(definitions[i]) != nullptr)
      throw std::invalid_argument("'" + definitions[i] + "' is derived twice");
    made.derived.emplace_back(definitions[i], parse_row_expression(definitions[i + 1]));
  }
  for (std::size_t i = 0; i < codes.size(); i += 2)
    made.missing_codes[codes[i]].push_back(codes[i + 1]);
  return made;
}

const row_expression* cohort::find(const std::string& name, std::size_t visible) const {
  for (std::size_t i = 0; i < std::min(visible, derived.size()); ++i) {
    if (derived[i].first == name) return &derived[i].second;
  }
  return nullptr;
}

std::set<std::string> cohort::sources() const {
  std::set<std::string> names;
  if (filter) filter->add_columns(names);
  for (auto one = derived.rbegin(); one != derived.rend(); ++one) {
    names.erase(one->first);
    one->second.add_columns(names);
  }
  return names;
}

bool cohort::names_site() const {
  return (filter && filter->calls("site")) ||
         std::ranges::any_of(derived, [](const auto& one) { return one.second.calls("site"); });
}

}  // namespace starling::optimizers
