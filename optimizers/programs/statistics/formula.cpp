#include "optimizers/programs/statistics/formula.hpp"
#include "optimizers/datasets/columns/row_expression.hpp"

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
  formula_parser(std::string_view text, const std::vector<std::string>& all_columns)
      : text_(text), all_columns_(all_columns) {}

  model_formula parse() {
    auto& formula = formula_;
    if (take_call("Surv")) {
      formula.response.column = argument();
      expect(",");
      formula.event = argument();
      if (take(","))
        formula.start =
            std::exchange(formula.response.column, std::exchange(formula.event, argument()));
      expect(")");
    } else if (take_call("cbind")) {
      formula.response.column = argument();
      expect(",");
      formula.failures = argument();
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

    at_ = end;
    if (quoted) expect("`");
    return found;
  }

  /// The text up to one of `ends` outside parentheses and quotes.
  std::string balanced_text(std::string_view ends) {
    skip_blanks();
    const auto start = at_;
    for (int depth = 0; at_ < text_.size() && (depth > 0 || ends.find(text_[at_]) == ends.npos);
         ++at_) {
      const char c = text_[at_];
      depth += c == '(' ? 1 : c == ')' ? -1 : 0;
      if (c == '`' || c == '"' || c == '\'')
        at_ = std::min(text_.find(c, at_ + 1), text_.size() - 1);
    }
    const auto found = text_.substr(start, at_ - start);
    return std::string(found.substr(0, found.find_last_not_of(' ') + 1));
  }

  static optimizers::row_expression expression_of(const std::string& text) {
    try {
      return optimizers::parse_row_expression(text);
    } catch (const std::invalid_argument& error) {
      throw std::invalid_argument(std::string("--formula: ") + error.what());
    }
  }

  /// Makes a derived column of it, unless it is one column.
  formula_variable variable_of(const std::string& text, bool as_column) {
    using kind = optimizers::row_expression::kind;
    if (!text.empty() && std::ranges::all_of(text, in_name)) return {text};
    const auto x = expression_of(text);
    if (x.what == kind::column) return {x.name};
    if (!as_column && !x.arguments.empty() && x.arguments[0].what == kind::column) {
      const auto& column = x.arguments[0].name;
      if (x.is("log") || x.is("sqrt"))
        return {column, x.is("log") ? variable_function::log : variable_function::sqrt};
      const double power = x.is("^") ? x.arguments[1].number : 0;
      if (power >= 2 && power <= 9 && power == static_cast<int>(power))
        return {column, variable_function::power, static_cast<int>(power)};
    }
    formula_.derived[text] = text;
    return {text};
  }

  std::string argument() { return variable_of(balanced_text(",)"), true).column; }

  formula_variable variable() {
    if (take_call("C") || take_call("factor") || take_call("as.factor")) {
      formula_variable found{argument(), variable_function::category};
      expect(")");
      return found;
    }
    auto text = name();
    if (!take("(")) return {text};
    text += '(' + balanced_text(")") + ')';
    expect(")");
    return variable_of(text, false);
  }

  std::vector<formula_term> spline_columns() {
    const auto x = balanced_text(",)");
    const auto call = "ns(" + x + balanced_text(")");
    expect(")");
    std::vector<formula_term> terms;
    for (const auto knots = expression_of(call + ')').arguments[1].increasing_numbers();
         terms.size() <= knots.size();) {
      const auto number = std::to_string(terms.size() + 1);
      const auto column = ("ns(" + x + ')').append(number),
                 definition = (call + ", ").append(number) + ')';
      if (formula_.derived.emplace(column, definition).first->second != definition)
        fail("one spline of a column");
      terms.push_back({{column}});
    }
    return terms;
  }

  std::vector<formula_term> other_columns() {
    if (all_columns_.empty())
      throw std::invalid_argument("--formula: --columns must say which columns `.` stands for");
    std::set used{formula_.response.column, formula_.event, formula_.start, formula_.failures};
    for (const auto& [column, text] : formula_.derived) {
      if (used.contains(column)) expression_of(text).add_columns(used);
    }
    std::vector<formula_term> terms;
    for (const auto& column : all_columns_) {
      if (!used.contains(column)) add_formula_terms(terms, {formula_term{{column}}});
    }
    return terms;
  }

  std::vector<formula_term> operand(int depth) {
    if (take(".")) return other_columns();
    if (take_call("ns")) return spline_columns();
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
      formula.offsets.push_back(variable_of(balanced_text(")"), false));
      expect(")");
    } else if (take_call("strata")) {
      formula.strata.push_back(argument());
      while (take(",")) formula.strata.push_back(argument());
      expect(")");
    } else {
      add_formula_terms(formula.terms, product(0));
    }
  }

  std::string_view text_;
  const std::vector<std::string>& all_columns_;
  std::size_t at_ = 0;
  model_formula formula_;
};

void add_column_once(std::vector<std::string>& columns, const std::string& column) {
  if (!column.empty() && std::ranges::count(columns, column) == 0) columns.push_back(column);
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
  for (const auto& column : {event, start, failures}) add_column_once(all, column);
  for (const auto& column : strata) add_column_once(all, column);
  for (const auto& column : predictors()) add_column_once(all, column);
  return all;
}

model_formula parse_formula(std::string_view text, const std::vector<std::string>& all_columns) {
  constexpr std::size_t characters_max = 20'000;
  if (text.size() > characters_max) {
    throw std::invalid_argument("--formula: it has more than 20,000 characters");
  }
  auto formula = formula_parser(text, all_columns).parse();
  for (const auto& column : formula.predictors()) {
    if (column == formula.response.column || column == formula.event) {
      throw std::invalid_argument("--formula: '" + column + "' is on both sides of ~");
    }
  }
  return formula;
}

model_formula option_formula(const bundled_options& options) {
  return parse_formula(option_text(options, "formula"), options.contains("columns")
                                                            ? option_names(options, "columns")
                                                            : std::vector<std::string>());
}

}  // namespace starling::programs
