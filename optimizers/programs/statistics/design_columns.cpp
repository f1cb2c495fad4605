#include <algorithm>
#include <stdexcept>

#include "optimizers/programs/statistics/formula.hpp"

namespace starling::programs {

namespace {

/// Returns the categories of a variable; none for a number.
std::vector<std::string> levels_of_variable(const formula_variable& variable,
                                            const declared_levels& levels) {
  const auto found = levels.find(variable.column);
  const bool category = variable.applied == formula_variable::function::category;
  if (found == levels.end() && category) {
    throw std::invalid_argument("--formula: " + variable.name() + " needs its categories: add " +
                                "--levels " + variable.column + "=a,b");
  }
  if (found == levels.end()) return {};
  if (!category && variable.applied != formula_variable::function::none) {
    throw std::invalid_argument("--formula: " + variable.name() + " needs numbers, but --levels " +
                                "declares categories for this column");
  }
  return found->second;
}

/// Multiplies each column by a number, or by each indicator from the category `first` on.
std::vector<design_column> design_times(const std::vector<design_column>& columns,
                                        formula_variable variable,
                                        const std::vector<std::string>& categories,
                                        std::size_t first) {
  std::vector<design_column> products;
  for (auto i = first; i < std::max(categories.size(), first + 1); ++i) {
    auto name = variable.name();
    if (!categories.empty()) {
      name.append(first == 0 ? "[" : "[T.").append(categories[i]).append("]");
      variable.level = i;
    }
    for (auto column : columns) {
      column.name.append(column.name.empty() ? "" : ":").append(name);
      column.variables.push_back(variable);
      products.push_back(std::move(column));
    }
    if (products.size() > design_columns_max) break;
  }
  return products;
}

}  // namespace

std::vector<design_column> design_columns(const model_formula& formula,
                                          const declared_levels& levels, bool independent) {
  std::vector<design_column> all;
  auto spanned = formula.terms;
  const auto spans = [&](const formula_term& term) {
    return std::ranges::any_of(
        spanned, [&](const auto& one) { return std::ranges::is_permutation(one, term); });
  };
  if (formula.intercept) {
    all.push_back({"Intercept", {}});
    spanned.emplace_back();
  }
  for (const auto& term : formula.terms) {
    std::vector<design_column> columns(1);
    formula_term rest;  // without the variables that keep all their categories
    for (const auto& variable : term) {
      const auto categories = levels_of_variable(variable, levels);
      auto margin = term;
      std::erase(margin, variable);
      // The reference category is left out if the model spans the term without this variable.
      columns = design_times(columns, variable, categories, spans(margin) ? 1 : 0);
      if (categories.empty() || spans(margin)) rest.push_back(variable);
      if (!categories.empty() && (independent || margin.empty())) spanned.push_back(margin);
    }
    if (independent && rest.size() + 1 < term.size()) {
      if (spans(rest)) columns.erase(columns.begin());
      spanned.push_back(rest);
    }
    all.insert(all.end(), columns.begin(), columns.end());
    if (all.size() > design_columns_max) {
      throw std::invalid_argument("--formula: the model has more than 1,000 coefficients");
    }
  }
  for (const auto& offset : formula.offsets) {
    if (!levels_of_variable(offset, levels).empty()) {
      throw std::invalid_argument("--formula: an offset needs numbers, not categories");
    }
  }
  if (all.empty()) throw std::invalid_argument("--formula: the model has no coefficient");
  return all;
}

}  // namespace starling::programs
