#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "messages/types/attributed_error.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/columns/cohort.hpp"
#include "optimizers/datasets/columns/natural_spline.hpp"

namespace starling::optimizers {

// NaN is a missing value. Infinity is a value that cannot be computed: it spreads to the result,
// where it is an error, unless `ifelse`, & or | do not need it.
namespace {

using row_numbers = std::vector<double>;
using cell_form = column_request::form;
using term_kind = row_expression::kind;

template <class Value>
Value readable(messages::result<Value, data_error> read) {
  if (!read)
    throw attributed_error<std::invalid_argument>(read.error().why, to_string(read.error()));
  return *std::move(read);
}

double year_of_day(double day, double /*unused*/) {
  if (std::abs(day) > 3e6) return INFINITY;
  const std::chrono::sys_days date{std::chrono::days(static_cast<int>(std::floor(day)))};
  return static_cast<int>(std::chrono::year_month_day(date).year());
}

/// As in R: the nearer of the two neighbours with so many digits, or the even one.
double rounded_to_digits(double x, double digits) {
  const double scale = std::pow(10, std::floor(digits + 0.5));
  if (std::abs(x) * scale > 1e15) return x;
  const double steps = std::floor(x * scale);
  const double low = steps / scale, high = std::ceil(x * scale) / scale;
  return x - low < high - x || (x - low == high - x && std::fmod(steps, 2) == 0) ? low : high;
}

/// As in R, so that 1 %/% 0.1 is 9.
double whole_quotient(double x, double y) {
  const double quotient = std::floor(x / y);
  return y == 0 ? HUGE_VAL : quotient + std::floor(std::fma(-quotient, y, x) / y);
}

std::function<double(double, double)> arithmetic_of(const row_expression& call) {
  const auto& given = call.arguments;
  if (call.is("ns")) {
    const natural_spline spline(given[1].increasing_numbers(), given[2].increasing_numbers(),
                                given.size() > 3 ? given[3].number : 0);
    return [spline](double x, double) { return spline(x); };
  }
  using real = double;
  static const std::map<std::string, real (*)(real, real)> all{
      {"+", [](real x, real y) { return x + y; }},
      {"-", [](real x, real y) { return x - y; }},
      {"*", [](real x, real y) { return x * y; }},
      {"/", [](real x, real y) { return x / y; }},
      {"^", [](real x, real y) { return std::pow(x, y); }},
      {"<", [](real x, real y) -> real { return x < y; }},
      {">", [](real x, real y) -> real { return x > y; }},
      {"<=", [](real x, real y) -> real { return x <= y; }},
      {">=", [](real x, real y) -> real { return x >= y; }},
      {"==", [](real x, real y) -> real { return x == y; }},
      {"!=", [](real x, real y) -> real { return x != y; }},
      {"&", [](real x, real y) -> real { return x != 0 && y != 0; }},
      {"|", [](real x, real y) -> real { return x != 0 || y != 0; }},
      {"!", [](real x, real) -> real { return x == 0; }},
      {"pmin", [](real x, real y) { return std::min(x, y); }},
      {"pmax", [](real x, real y) { return std::max(x, y); }},
      {"abs", [](real x, real) { return std::abs(x); }},
      {"ceiling", [](real x, real) { return std::ceil(x); }},
      {"floor", [](real x, real) { return std::floor(x); }},
      {"round", rounded_to_digits},
      {"exp", [](real x, real) { return std::exp(x); }},
      {"sqrt", [](real x, real) { return std::sqrt(x); }},
      {"log", [](real x, real) { return std::log(x); }},
      {"log2", [](real x, real) { return std::log2(x); }},
      {"log10", [](real x, real) { return std::log10(x); }},
      {"log1p", [](real x, real) { return std::log1p(x); }},
      {"%%", [](real x, real y) { return x - std::floor(x / y) * y; }},
      {"%/%", whole_quotient},
      {"year", year_of_day}};
  if (all.contains(call.name)) return all.at(call.name);
  throw std::invalid_argument(call.name + "() gives no number");
}

/// Codes such as -1, 99 and "refused", with which an analyst cannot aim at a chosen row.
bool is_usual_missing_code(std::string code) {
  if (code.find_first_of("0123456789") == code.npos) return true;
  const bool negative = code.starts_with('-');
  code.erase(0, negative ? 1 : 0);
  if (negative && code.size() == 1) return true;
  const auto digits = code.find_first_not_of(code[0]);
  return code[0] >= '7' && code.back() >= '7' &&
         (digits == code.npos || (code[0] == '9' && digits + 1 == code.size()));
}

class cohort_evaluator {
 public:
  cohort_evaluator(const cohort& definition, column_table table, const cohort_reading& reading)
      : cohort_(definition),
        table_(std::move(table)),
        reading_(reading),
        out_(readable(table_.read({}))) {
    for (const auto& [name, codes] : cohort_.missing_codes) {
      const auto position = find_column(table_.names(), name);
      if (!position)
        throw std::invalid_argument("--missing: expected " + position.error().expected +
                                    ", found " + position.error().found);
      codes_[*position].insert(codes_[*position].end(), codes.begin(), codes.end());
    }
  }

  column_values read(const std::vector<column_request>& requests) && {
    std::set<std::string> needed;
    for (const auto& request : requests) needed.insert(request.name);
    derive(needed);
    std::vector<column_request> stored;
    for (const auto& request : requests) {
      if (!derived_.contains(request.name)) stored.push_back(request);
    }
    auto columns = stored_columns(stored);
    auto next = columns.begin();
    for (const auto& request : requests)
      out_.columns.push_back(derived_.contains(request.name) ? column(request)
                                                             : std::move(*next++));
    return std::move(out_);
  }

  /// One column, of the filter's value.
  column_values filter() && {
    std::set<std::string> needed;
    cohort_.filter->add_columns(needed);
    derive(needed);
    subject_ = "the filter";
    out_.columns = {checked(numbers(*cohort_.filter))};
    return std::move(out_);
  }

 private:
  void derive(std::set<std::string> needed) {
    for (auto one = cohort_.derived.rbegin(); one != cohort_.derived.rend(); ++one) {
      if (needed.contains(one->first)) one->second.add_columns(needed);
    }
    for (const auto& [name, expression] : cohort_.derived) {
      if (!needed.contains(name)) continue;
      subject_ = "the derived column '" + name + "'";
      derived_.emplace(name, computed(name, expression));
    }
  }

  void inspect(const row_numbers& values) const {
    if (reading_.inspect) reading_.inspect(subject_, values);
  }

  [[nodiscard]] row_numbers checked(row_numbers values) const {
    for (std::size_t row = 0; row < values.size(); ++row) {
      if (!std::isinf(values[row])) continue;
      if (!reading_.lenient)
        throw attributed_error<std::invalid_argument>(
            {run_cause::not_finite, subject_}, "line " + std::to_string(out_.line(row)) + ": " +
                                                   subject_ +
                                                   " has no finite value; ifelse() can make it NA");
      values[row] = missing_cell;
    }
    return values;
  }

  column_table computed(const std::string& name, const row_expression& expression) {
    std::vector<memory_column> made{{name}};
    const auto texts = expression.texts();
    if (expression.is("site")) {
      if (reading_.site.empty())
        throw std::invalid_argument("site() needs the site's name: give --site");
      made[0].texts.assign(out_.rows, reading_.site);
    } else if (texts.empty()) {
      made[0].numbers = checked(numbers(expression));
    } else {
      for (const double x : checked(numbers(expression, texts)))
        made[0].texts.push_back(std::isnan(x) ? "" : texts.at(static_cast<std::size_t>(x)));
    }
    return readable(column_table::from_columns(subject_, std::move(made)));
  }

  row_numbers column(column_request request) {
    request.lenient = reading_.lenient;
    const auto own = derived_.find(request.name);
    return own == derived_.end() ? stored_columns({request})[0]
                                 : readable(own->second.read({request})).columns[0];
  }

  std::vector<row_numbers> stored_columns(std::vector<column_request> requests) {
    for (auto& request : requests) {
      request.lenient = reading_.lenient;
      if (const auto position = find_column(table_.names(), request.name))
        request.missing_codes = codes_[*position];
      for (const auto& code : request.missing_codes) {
        if (!reading_.inspect || is_usual_missing_code(code)) continue;
        auto filled = readable(table_.read({{request.name, {}, true},
                                            {request.name, {}, true, cell_form::plain, {code}}}))
                          .columns;
        for (std::size_t row = 0; row < filled[0].size(); ++row)
          filled[0][row] *= std::isnan(filled[1][row]) ? 0 : 1;
        reading_.inspect("the missing-value code " + code, filled[0]);
      }
    }
    auto values = readable(table_.read(requests));
    out_.remarks.insert(out_.remarks.end(), values.remarks.begin(), values.remarks.end());
    out_.causes.merge(values.causes);
    return std::move(values.columns);
  }

  /// Reads any expression as a column is read.
  row_numbers cells(const row_expression& of, column_request request) {
    request.name = of.what == term_kind::column ? of.name : "the argument";
    request.lenient = reading_.lenient;
    return of.what == term_kind::column
               ? column(request)
               : readable(computed(request.name, of).read({request})).columns[0];
  }

  /// ==, != or %in% with texts.
  row_numbers matches(const row_expression& call) {
    const bool swapped = call.arguments[0].what == term_kind::text;
    column_request request{.name = {}, .read_as = cell_form::match};
    for (const auto& item : call.arguments[swapped ? 0 : 1].items()) {
      if (item.what > term_kind::text || std::isnan(item.number))
        throw std::invalid_argument(
            "a text can only be compared with a column, and c() takes numbers and texts");
      request.levels.push_back(item.what == term_kind::text ? item.name : exact_field(item.number));
    }
    if (request.levels.empty()) throw std::invalid_argument("c() is empty");
    const auto& subject = call.arguments[swapped ? 1 : 0];
    auto found = cells(subject, request);
    if (subject.what == term_kind::column &&
        std::ranges::none_of(found, [](double x) { return x >= 0; }))
      out_.remarks.push_back(
          attributed(out_.causes, {run_cause::no_row_matches, subject.name},
                     "no row has '" + request.levels[0] + "' in column '" + subject.name + "'"));
    for (auto& x : found) {
      if (!std::isnan(x) || call.is("%in%")) x = (x >= 0) != call.is("!=") ? 1 : 0;
    }
    return found;
  }

  row_numbers dates(const row_expression& call) {
    const auto order = call.arguments.size() > 1 ? call.arguments[1].name : "ymd";
    if (order != "ymd" && order != "dmy" && order != "mdy")
      throw std::invalid_argument(R"(the order of a date is "ymd", "dmy" or "mdy")");
    return cells(call.arguments[0], {.name = {},
                                     .read_as = order == "dmy"   ? cell_form::day_first
                                                : order == "mdy" ? cell_form::month_first
                                                                 : cell_form::date});
  }

  row_numbers choices(const row_expression& call, const std::vector<std::string>& texts) {
    auto result = numbers(call.arguments[0]);
    const auto yes = numbers(call.arguments[1], texts);
    const auto no = numbers(call.arguments[2], texts);
    for (const auto* part : {&std::as_const(result), &yes, &no}) inspect(*part);
    for (std::size_t row = 0; row < out_.rows; ++row) {
      if (std::isfinite(result[row])) result[row] = result[row] != 0 ? yes[row] : no[row];
    }
    return result;
  }

  row_numbers intervals(const row_expression& call, const std::vector<std::string>& texts) {
    const auto edges = call.arguments[1].increasing_numbers();
    const auto labels = call.interval_names();
    const bool right = call.arguments.size() < 3 || call.arguments[2].number != 0;
    auto result = numbers(call.arguments[0]);
    row_numbers outside;
    for (auto& x : result) {
      if (!std::isfinite(x)) continue;
      const auto upper =
          right ? std::ranges::lower_bound(edges, x) : std::ranges::upper_bound(edges, x);
      outside.push_back(upper == edges.begin() || upper == edges.end() ? 1 : 0);
      x = outside.back() != 0
              ? missing_cell
              : static_cast<double>(
                    std::ranges::find(texts, labels.begin()[upper - edges.begin() - 1]) -
                    texts.begin());
    }
    inspect(outside);
    return result;
  }

  row_numbers arithmetic(const row_expression& call) {
    const auto compute = arithmetic_of(call);
    auto left = numbers(call.arguments[0]);
    const auto right =
        call.arguments.size() == 2 ? numbers(call.arguments[1]) : row_numbers(out_.rows);
    const bool is_or = call.is("|");
    const bool is_logic = is_or || call.is("&");
    if (!is_logic) {
      inspect(left);
      inspect(right);
    }
    if (call.is("pmin") || call.is("pmax")) {
      row_numbers sides(out_.rows);
      std::ranges::transform(left, right, sides.begin(), [](double x, double y) {
        return std::isnan(x - y) ? missing_cell : x < y ? -1 : x > y ? 1 : 0;
      });
      inspect(sides);
    }
    const auto decides = [&](double x) {
      return is_logic && std::isfinite(x) && (x != 0) == is_or;
    };
    std::ranges::transform(left, right, left.begin(), [&](double x, double y) -> double {
      if (decides(x) || decides(y)) return is_or;
      if (std::isnan(x) || std::isnan(y)) return missing_cell;
      const double result = std::isinf(x) || std::isinf(y) ? HUGE_VAL : compute(x, y);
      return std::isnan(result) ? HUGE_VAL : result;
    });
    return left;
  }

  /// With `texts`, the expression gives positions in them.
  row_numbers numbers(const row_expression& of, const std::vector<std::string>& texts = {}) {
    if (of.is("ifelse")) return choices(of, texts);
    if (!std::isnan(of.number) && texts.empty() != of.texts().empty())
      throw std::invalid_argument(
          subject_ +
          R"( mixes numbers and texts; a date is written date("2024-05-17"), and a site's )"
          "own spellings belong in its mapping");
    if (of.what == term_kind::column) return column({of.name});
    if (of.what != term_kind::call) {
      row_numbers same(
          out_.rows, of.what == term_kind::number
                         ? of.number
                         : static_cast<double>(std::ranges::find(texts, of.name) - texts.begin()));
      return same;
    }
    if (of.is("cut")) return intervals(of, texts);
    if (of.is("date")) return dates(of);
    if (of.is("hash")) return cells(of.arguments[0], {.name = {}, .read_as = cell_form::hash});
    if (of.is("is.na")) {
      auto filled =
          cells(of.arguments[0], {.name = {}, .levels = {"none"}, .read_as = cell_form::match});
      for (auto& x : filled) x = std::isnan(x) ? 1 : 0;
      return filled;
    }
    const bool has_text =
        std::ranges::count(of.arguments, term_kind::text, &row_expression::what) > 0;
    return of.is("%in%") || (has_text && (of.is("==") || of.is("!="))) ? matches(of)
                                                                       : arithmetic(of);
  }

  const cohort& cohort_;
  column_table table_;
  const cohort_reading& reading_;
  column_values out_;
  std::map<std::size_t, std::vector<std::string>> codes_;  ///< By the table's column.
  std::map<std::string, column_table> derived_;
  std::string subject_;
};

}  // namespace

column_values read_cohort(const cohort& definition, const column_table& table,
                          const std::vector<column_request>& requests, cohort_reading& reading) {
  column_values filter;
  std::vector<bool> kept;
  if (definition.filter) {
    const cohort_reading unchecked{reading.site, reading.lenient};  // only the whole filter shows
    filter = cohort_evaluator(definition, table, unchecked).filter();
    for (auto& x : filter.columns[0]) {
      x = std::abs(x) > 0 ? 1 : 0;
      if (x == 0) reading.excluded_lines.push_back(filter.line(kept.size()));
      kept.push_back(x != 0);
    }
    if (reading.inspect) reading.inspect("the filter", filter.columns[0]);
  }
  auto values = cohort_evaluator(definition, table.only_rows(kept), reading).read(requests);
  std::set remarks(values.remarks.begin(), values.remarks.end());
  remarks.insert(filter.remarks.begin(), filter.remarks.end());
  values.causes.merge(filter.causes);
  values.remarks.assign(remarks.begin(), remarks.end());
  return values;
}

}  // namespace starling::optimizers
