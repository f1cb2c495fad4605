#include "optimizers/datasets/columns/table_check.hpp"

#include <functional>

#include "messages/text/listed.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

namespace {

using declared_kind = starling::dataset::variable::kind;

std::string comparable_unit(const std::string& unit) {
  auto text = in_small_letters(unit);
  std::erase_if(text,
                [](char c) { return c == ' ' || c == '[' || c == ']' || c == '(' || c == ')'; });
  if (const auto micro = text.find("μ"); micro != text.npos) text.replace(micro, 2, "u");
  return text;
}

class variable_check {
 public:
  variable_check(const column_table& table, const starling::dataset::variable& declared,
                 std::vector<mismatch>& found)
      : table_(table), declared_(declared), found_(found) {}

  /// Returns whether the table has the column.
  bool check_head() {
    const auto position = find_column(table_.names(), declared_.name);
    if (!position) {
      add(run_cause::missing_column, "the table has no such column");
      return false;
    }
    const auto& source = table_.origin();
    const auto& name = source.names[*position];
    auto unit = *position < source.units.size() ? source.units[*position] : "";
    if (table_.factors().contains(name)) unit.clear();
    if (source.mapped_units.contains(name)) unit = source.mapped_units.at(name);
    if (!unit.empty() && !declared_.unit.empty() &&
        comparable_unit(unit) != comparable_unit(declared_.unit))
      add(run_cause::other_unit,
          "it is in " + quoted_cell(unit) + ", and not in " + quoted_cell(declared_.unit));
    return true;
  }

  std::optional<data_error> check_rows() {
    auto request = request_for(declared_);
    request.lenient = true;
    if (!request.levels.empty()) request.read_as = column_request::form::match;
    const auto read = table_.view(
        {request,
         {.name = declared_.name, .presence_only = true, .missing_codes = declared_.missing}});
    if (!read) return read.error();
    values_ = read->cells(0);
    const auto filled = read->cells(1);
    if (std::ranges::all_of(filled, [](double x) { return std::isnan(x); })) {
      add(run_cause::no_values, "no row has a value", read->rows);
      return std::nullopt;
    }
    check_values([&](std::size_t row) {
      return std::isnan(values_[row]) && !std::isnan(filled[row]) && !is_missing(cell(row)) &&
             !position_in(declared_.missing, cell(row));
    });
    for (const auto& [text, why] : read->causes) {
      if (why.cause == run_cause::undeclared_missing_code) continue;  // the range decides here
      if (why.cause != run_cause::units_not_converted || declared_.unit.empty())
        found_.push_back({{why.cause, declared_.name}, text, read->rows});
    }
    return std::nullopt;
  }

 private:
  const std::string& cell(std::size_t row) {
    if (cells_.empty()) cells_ = table_.texts(declared_.name).value();
    return cells_[row];
  }

  void check_values(const std::function<bool(std::size_t)>& is_unread) {
    const auto type = declared_.type;
    if (type == declared_kind::text) return;
    if (type == declared_kind::date) return add_rows(run_cause::not_a_date, "no date", is_unread);
    if (type == declared_kind::category) {
      return add_rows(run_cause::undeclared_level, "none of " + messages::listed(declared_.levels),
                      [&](std::size_t row) {
                        return values_[row] < 0 && !means_missing(cell(row), table_.reader());
                      });
    }
    add_rows(run_cause::not_a_number, "no number", is_unread);
    add_rows(run_cause::wrong_type,
             type == declared_kind::binary ? "neither 0 nor 1" : "no integer",
             [&](std::size_t row) {
               const double x = values_[row];
               return !std::isnan(x) && (type == declared_kind::binary    ? x != 0 && x != 1
                                         : type == declared_kind::integer ? x != std::floor(x)
                                                                          : false);
             });
    const auto& range = declared_.range;
    if (range.empty()) return;
    add_rows(run_cause::implausible_values,
             "a value outside " + exact_field(range[0]) + " to " + exact_field(range[1]),
             [&](std::size_t row) { return values_[row] < range[0] || values_[row] > range[1]; });
  }

  void add(run_cause cause, const std::string& text, std::size_t rows = 0) {
    found_.push_back({{cause, declared_.name}, quoted_cell(declared_.name) + ": " + text, rows});
  }

  void add_rows(run_cause cause, const std::string& what,
                const std::function<bool(std::size_t)>& offends) {
    constexpr std::size_t kept_max = 100, shown_max = 5;
    std::map<std::string, std::size_t> values;
    std::size_t rows = 0;
    for (std::size_t row = 0; row < values_.size(); ++row) {
      if (!offends(row)) continue;
      ++rows;
      if (values.size() < kept_max || values.contains(cell(row))) ++values[cell(row)];
    }
    if (rows == 0) return;
    std::vector<std::string> shown;
    for (const auto& [text, times] : values) {
      if (shown.size() == shown_max) shown.emplace_back("…");
      if (shown.size() < shown_max)
        shown.push_back(quoted_cell(text) + " (" + std::to_string(times) + ')');
    }
    add(cause,
        std::to_string(rows) + (rows == 1 ? " row has " : " rows have ") + what + ": " +
            messages::listed(shown),
        rows);
    found_.back().values = std::move(values);
  }

  const column_table& table_;
  const starling::dataset::variable& declared_;
  std::vector<mismatch>& found_;
  std::span<const double> values_;
  std::vector<std::string> cells_;  ///< Read when the first is needed.
};

}  // namespace

bool mismatch::is_warning() const {
  using enum run_cause;
  constexpr std::array stops{missing_column, other_unit, not_a_number,
                             not_a_date,     wrong_type, undeclared_level};
  return std::ranges::count(stops, why.cause) == 0;
}

column_request request_for(const starling::dataset::variable& declared) {
  using form = column_request::form;
  return {declared.name, declared.levels, declared.type == declared_kind::text,
          declared.type == declared_kind::date ? form::date : form::plain, declared.missing};
}

messages::result<std::vector<mismatch>, data_error> check_table(const column_table& table,
                                                                const dictionary& variables,
                                                                bool with_rows) {
  std::vector<std::string> names;
  for (const auto& one : variables) names.push_back(one.name);
  if (with_rows) table.prefetch(names);
  std::vector<mismatch> found;
  for (const auto& one : variables) {
    variable_check check(table, one, found);
    if (!check.check_head() || !with_rows) continue;
    if (auto wrong = check.check_rows()) return messages::failure{*std::move(wrong)};
  }
  return found;
}

}  // namespace starling::optimizers
