#include "optimizers/datasets/columns/row_expression.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>

#include "optimizers/datasets/formats/converted_table.hpp"

namespace starling::optimizers {

namespace {

using expression_kind = row_expression::kind;

/// The names of each function's arguments. Those that end in ? may be left out.
const std::map<std::string, std::vector<std::string>, std::less<>>& row_functions() {
  static const std::map<std::string, std::vector<std::string>, std::less<>> all{
      {"I", {"x"}},
      {"abs", {"x"}},
      {"c", {}},
      {"ceiling", {"x"}},
      {"cut", {"x", "breaks", "right?", "labels?"}},
      {"date", {"x", "order?"}},
      {"exp", {"x"}},
      {"floor", {"x"}},
      {"hash", {"x"}},
      {"ifelse", {"test", "yes", "no"}},
      {"is.na", {"x"}},
      {"log", {"x"}},
      {"log10", {"x"}},
      {"log1p", {"x"}},
      {"log2", {"x"}},
      {"ns", {"x", "knots", "Boundary.knots", "column?"}},
      {"pmax", {"x", "y"}},
      {"pmin", {"x", "y"}},
      {"round", {"x", "digits?"}},
      {"site", {}},
      {"sqrt", {"x"}},
      {"year", {"x"}}};
  return all;
}

class expression_parser {
 public:
  explicit expression_parser(std::string_view text) : text_(text) {}

  row_expression parse() {
    auto all = operation(0);
    if (at_ < text_.size()) fail("an operator such as +, == or &, or the end");
    return all;
  }

 private:
  [[noreturn]] void fail(const std::string& expected) const {
    throw std::invalid_argument("expected " + expected + " at character " +
                                std::to_string(at_ + 1) + " of '" +
                                std::string(text_.substr(0, 200)) + "'");
  }

  bool take(std::string_view token) {
    at_ = std::min(text_.find_first_not_of(" \t\r\n", at_), text_.size());
    if (!text_.substr(at_).starts_with(token)) return false;
    at_ += token.size();
    return true;
  }

  static row_expression call(std::string_view name, auto... arguments) {
    row_expression made{expression_kind::call, std::string(name)};
    (made.arguments.push_back(std::move(arguments)), ...);
    return made;
  }

  /// Reads operators that bind more tightly than `weakest`.
  row_expression operation(int weakest) {
    constexpr std::array<std::pair<std::string_view, int>, 19> operators{{{"||", 1},
                                                                          {"|", 1},
                                                                          {"&&", 2},
                                                                          {"&", 2},
                                                                          {"==", 4},
                                                                          {"!=", 4},
                                                                          {"<=", 4},
                                                                          {">=", 4},
                                                                          {"<", 4},
                                                                          {">", 4},
                                                                          {"+", 5},
                                                                          {"-", 5},
                                                                          {"**", 9},
                                                                          {"*", 6},
                                                                          {"/", 6},
                                                                          {"%in%", 7},
                                                                          {"%%", 7},
                                                                          {"%/%", 7},
                                                                          {"^", 9}}};
    if (++operands_ > 300) fail("at most 300 operands");
    auto left = operand();
    for (bool compared = false;;) {
      const auto* next =
          std::ranges::find_if(operators, [&](const auto& one) { return take(one.first); });
      if (next == operators.end()) return left;
      const auto [sign, strength] = *next;
      if (strength <= weakest) {
        at_ -= sign.size();
        return left;
      }
      if (strength == 4 && std::exchange(compared, true)) fail("& between two comparisons");
      auto right = operation(strength == 9 ? 8 : strength);
      left = call(strength == 9  ? "^"
                  : strength < 3 ? sign.substr(0, 1)
                                 : sign,
                  std::move(left), std::move(right));
    }
  }

  std::string word() {
    take("");
    const auto start = at_;
    const auto in_name = [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '_' || c == '.' || c >= 0x80;
    };
    while (at_ < text_.size() && in_name(static_cast<unsigned char>(text_[at_]))) ++at_;
    return std::string(text_.substr(start, at_ - start));
  }

  double number() {
    double x = 0;
    take("");
    const auto read = std::from_chars(text_.data() + at_, text_.data() + text_.size(), x);
    if (read.ec != std::errc()) fail("a number");
    at_ = static_cast<std::size_t>(read.ptr - text_.data());
    return x;
  }

  /// One, or a range such as 1:3.
  row_expression numbers() {
    std::string form(text_.substr(at_, 10));
    std::ranges::replace_if(
        form, [](char c) { return c >= '0' && c <= '9'; }, '0');
    if (form == "0000-00-00" || form == "00/00/0000" || form == "0000/00/00")
      fail(R"(a date as date("2024-05-17"))");
    row_expression next{.number = number()};
    if (!take(":")) return next;
    auto all = call("c");
    const double last = number();
    while (next.number <= last) {
      if (++operands_ > 300) fail("at most 300 operands");
      all.arguments.push_back(next);
      ++next.number;
    }
    return all;
  }

  row_expression operand() {
    if (take("!")) return call("!", operation(3));
    if (take("-")) {
      auto x = operation(8);
      return x.what == expression_kind::number ? row_expression{.number = -x.number}
                                               : call("-", row_expression{}, std::move(x));
    }
    if (take("(")) {
      auto inner = operation(0);
      if (!take(")")) fail("')'");
      return inner;
    }
    for (const std::string_view quote : {"`", "\"", "'"}) {
      if (!take(quote)) continue;
      const auto start = at_;
      if (text_.find(quote, start) == text_.npos) fail("a closing " + std::string(quote));
      at_ = text_.find(quote, start) + 1;
      return {quote == "`" ? expression_kind::column : expression_kind::text,
              std::string(text_.substr(start, at_ - start - 1))};
    }
    if (text_.find_first_of("0123456789.", at_) == at_) return numbers();
    const auto name = word();
    if (name.empty()) fail("a number, a text in quotes, a column or a function");
    if (take("("))
      return function(name.starts_with("np.") ? name.substr(3) : name == "as.Date" ? "date" : name);
    const std::map<std::string, double> constants{
        {"TRUE", 1}, {"FALSE", 0}, {"NA", NAN}, {"Inf", INFINITY}};
    return constants.contains(name) ? row_expression{.number = constants.at(name)}
                                    : row_expression{expression_kind::column, name};
  }

  row_expression function(const std::string& name) {
    std::string accepted;
    for (const auto& entry : row_functions())
      accepted.append(accepted.empty() ? "" : ", ") += entry.first;
    if (!row_functions().contains(name)) fail("one of the functions " + accepted);
    const auto& parameters = row_functions().at(name);
    std::string usage;
    for (const auto& one : parameters) usage.append(usage.empty() ? "" : ", ") += one;
    usage = name == "ns" ? "ns(x, knots = c(A, B), Boundary.knots = c(LOW, HIGH))"
                         : name + '(' + usage + ')';
    auto made = call(name);
    std::optional<row_expression> labels;  // of cut(), before or after `right`
    while (!take(")")) {
      const auto count = made.arguments.size();
      if (count > 0 && !take(",")) fail("',' or ')'");
      if (name != "c" && count == parameters.size()) fail(usage);
      const auto start = at_;
      const auto keyword = word();
      if (name == "c" || take("==") || !take("=")) {
        at_ = start;
      } else if (name == "cut" && keyword == "labels" && count >= 2 && !labels) {
        labels = operation(0);
        continue;
      } else if (keyword != parameters[count] && keyword + '?' != parameters[count]) {
        fail(usage);
      }
      made.arguments.push_back(operation(0));
    }
    if (made.arguments.size() < parameters.size() &&
        !parameters[made.arguments.size()].ends_with('?'))
      fail(usage);
    auto& given = made.arguments;
    if (name == "cut" && !labels && given.size() == 3 && given[2].is("c")) {  // as R orders them
      labels = std::move(given.back());
      given.pop_back();
    }
    if (labels) {
      if (given.size() == 4) fail(usage);
      given.resize(3, {.number = 1});
      given.push_back(*std::move(labels));
    }
    return name == "I" ? made.arguments[0] : made;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t operands_ = 0;
};

}  // namespace

bool row_expression::calls(std::string_view function) const {
  return is(function) ||
         std::ranges::any_of(arguments, [&](const auto& one) { return one.calls(function); });
}

void row_expression::add_columns(std::set<std::string>& to) const {
  if (what == kind::column) to.insert(name);
  for (const auto& one : arguments) one.add_columns(to);
}

std::span<const row_expression> row_expression::items() const {
  return is("c") ? std::span(arguments) : std::span(this, 1);
}

std::vector<double> row_expression::increasing_numbers() const {
  std::vector<double> numbers;
  for (const auto& one : items()) {
    if (one.what != kind::number || std::isnan(one.number) ||
        (!numbers.empty() && one.number <= numbers.back()))
      throw std::invalid_argument("breaks and knots must be increasing numbers, as in c(40, 60)");
    numbers.push_back(one.number);
  }
  return numbers;
}

std::vector<std::string> row_expression::interval_names() const {
  const auto edges = arguments[1].increasing_numbers();
  if (edges.size() < 3)
    throw std::invalid_argument("cut() needs three breaks or more, as in c(-Inf, 50, Inf)");
  std::vector<std::string> all;
  if (arguments.size() == 4) {
    for (const auto& one : arguments[3].items()) {
      if (one.what == kind::text || one.what == kind::number)
        all.push_back(one.what == kind::text ? one.name : exact_field(one.number));
    }
    if (all.size() + 1 != edges.size() || all.size() != arguments[3].items().size() ||
        std::ranges::count(all, "") > 0)
      throw std::invalid_argument("the labels of cut() must be a text for each interval");
    return all;
  }
  const bool right = arguments.size() < 3 || arguments[2].number != 0;
  for (std::size_t i = 1; i < edges.size(); ++i)
    all.push_back((right ? '(' : '[') + exact_field(edges[i - 1]) + ',' + exact_field(edges[i]) +
                  (right ? ']' : ')'));
  return all;
}

std::vector<std::string> row_expression::texts() const {
  if (what == kind::text) return {name};
  std::vector<std::string> all;
  const auto add = [&all](const std::vector<std::string>& more) {
    for (const auto& text : more) {
      if (std::ranges::count(all, text) == 0) all.push_back(text);
    }
  };
  if (is("cut")) add(interval_names());
  for (std::size_t i = 1; is("ifelse") && i < 3; ++i) add(arguments[i].texts());
  return all;
}

row_expression parse_row_expression(std::string_view text) {
  if (text.size() > 20'000)
    throw std::invalid_argument("an expression has more than 20,000 characters");
  return expression_parser(text).parse();
}

}  // namespace starling::optimizers
