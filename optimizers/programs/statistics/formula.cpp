#include "optimizers/programs/statistics/formula.hpp"

#include <algorithm>
#include <cctype>
#include <stdexcept>
#include <utility>

namespace starling::programs {
namespace {

using variable_function = formula_variable::function;

bool same_formula_term(const formula_term& a, const formula_term& b) {
  return std::is_permutation(a.begin(), a.end(), b.begin(), b.end());
}

bool has_formula_term(const std::vector<formula_term>& terms, const formula_term& term) {
  return std::ranges::any_of(terms, [&](const auto& one) { return same_formula_term(one, term); });
}

void add_formula_terms(std::vector<formula_term>& terms, const std::vector<formula_term>& more) {
  for (const auto& term : more) {
    if (!has_formula_term(terms, term)) terms.push_back(term);
  }
  if (terms.size() > design_columns_max) {
    throw std::invalid_argument("--formula: it has more than 1,000 terms");
  }
}

std::vector<formula_term> formula_interactions(const std::vector<formula_term>& left,
                                               const std::vector<formula_term>& right) {
  std::vector<formula_term> all;
  for (const auto& first : left) {
    for (const auto& second : right) {
      auto term = first;
      for (const auto& variable : second) {
        if (std::ranges::count(term, variable) == 0) term.push_back(variable);
      }
      add_formula_terms(all, {term});
    }
  }
  return all;
}

class formula_parser {
 public:
  explicit formula_parser(std::string_view text) : text_(text) {}

  model_formula parse() {
    model_formula formula;
    if (take_call("Surv")) {
      formula.response.column = name();
      expect(",");
      formula.event = name();
      expect(")");
    } else {
      formula.response = variable();
    }
    expect("~");
    for (bool minus = take("-");; minus = text_[at_ - 1] == '-') {
      summand(formula, minus);
      if (!take("+") && !take("-")) break;
    }
    if (at_ < text_.size()) fail("+, -, *, : or the end");
    std::ranges::stable_sort(formula.terms, {}, [](const auto& term) { return term.size(); });
    return formula;
  }

 private:
  static constexpr int depth_max = 16;

  [[noreturn]] void fail(const std::string& expected) const {
    const auto rest = std::string(text_.substr(at_, 30));
    throw std::invalid_argument("--formula: expected " + expected + " at character " +
                                std::to_string(at_ + 1) + ", found " +
                                (rest.empty() ? "the end" : "'" + rest + "'"));
  }
  static bool in_name(char c) {
    const auto byte = static_cast<unsigned char>(c);
    return std::isalnum(byte) != 0 || c == '_' || c == '.' || byte >= 0x80;
  }
  void skip_blanks() { at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size()); }
  bool take(std::string_view token) {
    skip_blanks();
    if (!text_.substr(at_).starts_with(token)) return false;
    const auto end = at_ + token.size();
    if (in_name(token.back()) && end < text_.size() && in_name(text_[end])) return false;
    at_ = end;
    return true;
  }
  bool take_call(std::string_view function) {
    const auto start = at_;
    if (take(function) && take("(")) return true;
    at_ = start;
    return false;
  }
  void expect(const std::string& token) {
    if (!take(token)) fail("'" + token + "'");
  }

  std::string name() {
    const bool quoted = take("`");
    auto end = at_;
    while (end < text_.size() && (quoted ? text_[end] != '`' : in_name(text_[end]))) ++end;
    std::string found(text_.substr(at_, end - at_));
    if (found.empty() || (!quoted && found.find_first_not_of("0123456789.") == std::string::npos)) {
      fail("the name of a column (in `backticks` if it is not one word)");
    }
    if (!quoted && text_.substr(end).starts_with('(')) {
      fail("a column, log(x), sqrt(x), I(x^2), C(x) or offset(x)");
    }
    at_ = end;
    if (quoted) expect("`");
    return found;
  }

  formula_variable variable() {
    formula_variable found;
    if (take_call("log") || take_call("np.log")) {
      found.applied = variable_function::log;
    } else if (take_call("sqrt") || take_call("np.sqrt")) {
      found.applied = variable_function::sqrt;
    } else if (take_call("C") || take_call("factor")) {
      found.applied = variable_function::category;
    } else if (take_call("I")) {
      found.applied = variable_function::power;
    }
    found.column = name();
    if (found.applied == variable_function::power) {
      if (!take("**")) expect("^");
      found.exponent = 2;
      while (!take(std::to_string(found.exponent))) {
        if (++found.exponent > 9) fail("an exponent from 2 to 9");
      }
    }
    if (found.applied != variable_function::none) expect(")");
    return found;
  }

  std::vector<formula_term> operand(int depth) {
    if (!take("(")) return {{variable()}};
    if (depth == depth_max) fail("fewer nested parentheses");
    auto terms = product(depth + 1);
    while (take("+")) add_formula_terms(terms, product(depth + 1));
    expect(")");
    return terms;
  }
  std::vector<formula_term> interaction(int depth) {
    auto terms = operand(depth);
    while (take(":")) terms = formula_interactions(terms, operand(depth));
    return terms;
  }
  std::vector<formula_term> product(int depth) {
    auto terms = interaction(depth);
    while (take("*")) {
      const auto right = interaction(depth);
      const auto both = formula_interactions(terms, right);
      add_formula_terms(terms, right);
      add_formula_terms(terms, both);
    }
    return terms;
  }

  void summand(model_formula& formula, bool minus) {
    if (take("1")) {
      formula.intercept = !minus;
    } else if (take("0")) {
      formula.intercept = minus;
    } else if (minus) {
      const auto removed = product(0);
      std::erase_if(formula.terms,
                    [&](const auto& term) { return has_formula_term(removed, term); });
    } else if (take_call("offset")) {
      formula.offsets.push_back(variable());
      expect(")");
    } else {
      add_formula_terms(formula.terms, product(0));
    }
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

void add_column_once(std::vector<std::string>& columns, const std::string& column) {
  if (!column.empty() && std::ranges::count(columns, column) == 0) columns.push_back(column);
}

/// Returns the categories of a variable; none for a number.
std::vector<std::string> levels_of_variable(const formula_variable& variable,
                                            const declared_levels& levels) {
  const auto found = levels.find(variable.column);
  const bool category = variable.applied == variable_function::category;
  if (found == levels.end() && category) {
    throw std::invalid_argument("--formula: " + variable.name() + " needs its categories: add " +
                                "--levels " + variable.column + "=a,b");
  }
  if (found == levels.end()) return {};
  if (!category && variable.applied != variable_function::none) {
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

std::string formula_variable::name() const {
  if (applied == function::log) return "log(" + column + ")";
  if (applied == function::sqrt) return "sqrt(" + column + ")";
  if (applied == function::category) return "C(" + column + ")";
  if (applied == function::power) return "I(" + column + "^" + std::to_string(exponent) + ")";
  return column;
}

std::vector<std::string> model_formula::predictors() const {
  std::vector<std::string> all;
  for (const auto& term : terms) {
    for (const auto& variable : term) add_column_once(all, variable.column);
  }
  for (const auto& offset : offsets) add_column_once(all, offset.column);
  return all;
}

std::vector<std::string> model_formula::columns() const {
  std::vector<std::string> all{response.column};
  add_column_once(all, event);
  for (const auto& column : predictors()) add_column_once(all, column);
  return all;
}

model_formula parse_formula(std::string_view text) {
  constexpr std::size_t characters_max = 20'000;
  if (text.size() > characters_max) {
    throw std::invalid_argument("--formula: it has more than 20,000 characters");
  }
  auto formula = formula_parser(text).parse();
  for (const auto& column : formula.predictors()) {
    if (column == formula.response.column || column == formula.event) {
      throw std::invalid_argument("--formula: '" + column + "' is on both sides of ~");
    }
  }
  return formula;
}

std::vector<design_column> design_columns(const model_formula& formula,
                                          const declared_levels& levels) {
  std::vector<design_column> all;
  if (formula.intercept) all.push_back({"Intercept", {}});
  bool spans_constant = formula.intercept;
  for (const auto& term : formula.terms) {
    std::vector<design_column> columns(1);
    for (const auto& variable : term) {
      const auto categories = levels_of_variable(variable, levels);
      auto margin = term;
      std::erase(margin, variable);
      // The reference category is left out if the model has the term without this variable.
      const bool spanned =
          margin.empty() ? spans_constant : has_formula_term(formula.terms, margin);
      columns = design_times(columns, variable, categories, spanned ? 1 : 0);
      spans_constant = spans_constant || (margin.empty() && !categories.empty());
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
