#include "optimizers/datasets/columns/column_table.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/schema/known_word.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/table_examples.hpp"

namespace starling::optimizers {

using messages::failure;
using messages::result;

namespace {

constexpr double missing_cell = std::numeric_limits<double>::quiet_NaN();

std::string quoted_cell(std::string_view text) {
  constexpr std::size_t length_max = 40;
  std::string out(text.substr(0, length_max));
  out.resize(std::min(out.size(), find_foreign_byte(out)));  // never half a character
  std::ranges::replace_if(
      out, [](char c) { return static_cast<unsigned char>(c) < ' '; }, ' ');
  return "'" + out + (text.size() > out.size() ? "…'" : "'");
}

/// The shortest decimal form of a number.
template <class Number>
std::string shortest_decimal(Number x) {
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), x).ptr};
}

/// Converts the cells of one column.
class cell_parser {
 public:
  cell_parser(const column_request& request, char decimal, const column_choice::column& choice)
      : request_(request),
        decimal_(decimal),
        factor_(read_float64(shortest_decimal(choice.factor), '.').value_or(1)),
        has_factor_(choice.type == starling::dataset::column::use::number) {
    for (const auto& level : request.levels) levels_.push_back(one_spelling(level));
  }

  /// None: the cell does not fit the column.
  std::optional<double> parse(std::string_view cell) {
    if (request_.presence_only) return is_missing(cell) ? missing_cell : 1;
    if (!levels_.empty()) return level_of(cell);
    return is_ascii(cell) ? number_of(cell) : number_of(one_spelling(cell));
  }

  [[nodiscard]] table_fault fault(std::uint64_t line, std::string_view cell) const {
    constexpr std::size_t levels_shown_max = 12;
    const auto column = " in column " + quoted_cell(request_.name);
    if (has_unit() && !has_factor_) {
      return {line,
              "a number without a unit" + column +
                  " (sites cannot compare units: convert the cells, or give this site a factor for "
                  "the column in `columns`)",
              quoted_cell(cell)};
    }
    if (levels_.empty()) {
      const auto unit = has_unit() ? " of " + quoted_cell(*unit_) : std::string();
      return {line, "a number" + unit + column + " (for categories, declare its levels)",
              quoted_cell(cell)};
    }
    std::string list;
    for (std::size_t i = 0; i < std::min(levels_.size(), levels_shown_max); ++i) {
      list.append(i == 0 ? "" : ", ").append(quoted_cell(levels_[i]));
    }
    if (levels_.size() > levels_shown_max) list += ", …";
    return {line, "a declared level" + column + " (" + list + ")", quoted_cell(cell)};
  }

  /// Says which unit the factor has converted, if any.
  void add_remark(std::vector<std::string>& remarks) const {
    if (!has_unit()) return;
    remarks.push_back("column " + quoted_cell(request_.name) + ": 1 " + quoted_cell(*unit_) +
                      " counts as " + shortest_decimal(factor_) +
                      "; this must give the same unit at all sites");
  }

 private:
  [[nodiscard]] bool has_unit() const { return unit_ && !unit_->empty(); }

  std::optional<double> number_of(std::string_view cell) {
    measured parts{cell, {}};
    auto number = read_float64(cell, decimal_);
    if (!number) {
      if (is_missing(cell)) return missing_cell;
      if (const auto truth = read_boolean(cell)) return boolean_of(*truth);
      parts = take_unit(cell);
      number = read_float64(parts.number, decimal_);
    }
    if (!number) return std::nullopt;
    if (!unit_) unit_ = parts.unit;
    if (!has_factor_ && has_unit()) return std::nullopt;
    beyond_booleans_ = beyond_booleans_ || (*number != 0 && *number != 1);
    if (*unit_ != parts.unit || (has_booleans_ && beyond_booleans_)) return std::nullopt;
    return (parts.minus ? -*number : *number) * factor_;
  }

  /// "no" among measurements is not 0.
  std::optional<double> boolean_of(bool truth) {
    has_booleans_ = true;
    if (beyond_booleans_) return std::nullopt;
    return truth ? factor_ : 0;
  }

  /// A declared level wins over a word for a missing value, such as "none".
  std::optional<double> level_of(std::string_view cell) {
    constexpr std::size_t cache_size_max = 100'000;
    if (const auto known = cache_.find(cell); known != cache_.end()) return known->second;
    auto index = find_word(levels_, one_spelling(cell));
    if (const auto number = index ? std::nullopt : read_float64(cell, decimal_)) {
      index = find_word(levels_, shortest_decimal(*number));
    }
    if (!index && !is_missing(cell)) return std::nullopt;
    const double value = index ? static_cast<double>(*index) : missing_cell;
    if (cache_.size() < cache_size_max) cache_.emplace(cell, value);
    return value;
  }

  const column_request& request_;
  char decimal_;
  double factor_;
  bool has_factor_;  ///< Only then may cells have a unit.
  std::vector<std::string> levels_;
  std::map<std::string, double, std::less<>> cache_;
  std::optional<std::string> unit_;  ///< That of the first number; all must have it.
  bool has_booleans_ = false;
  bool beyond_booleans_ = false;
};

/// The number of rows before a final row of totals, by the test that training applies.
std::optional<std::size_t> rows_before_total(std::string_view text, const table_dialect& dialect) {
  column_choice all;
  all.columns.assign(dialect.names.size(), {.chosen = true});
  const auto values = read_values(text, dialect, all);
  if (!values || values->columns.empty()) return std::nullopt;
  column_roles roles;
  roles.inputs.resize(values->columns.size() - 1);
  std::iota(roles.inputs.begin(), roles.inputs.end(), 1);
  roles.label = 0;
  return has_total_row(*values, roles, {}) ? std::optional(values->rows - 1) : std::nullopt;
}

/// A separator at the end of a line makes no column.
bool has_table_width(const table_records& record, const std::vector<std::string>& names) {
  for (std::size_t i = names.size(); i < record.columns(); ++i) {
    if (!record.field(i).empty()) return false;
  }
  for (std::size_t i = record.columns(); i < names.size(); ++i) {
    if (!names[i].empty()) return false;
  }
  return true;
}

data_error table_error(const std::string& file, const table_fault& fault) {
  return {file, fault.line, fault.expected, fault.found, data_error::place::line};
}

/// A requested column: its position in the table, and its parser.
using located_column = std::pair<std::size_t, cell_parser>;

}  // namespace

struct column_table::source {
  std::string file;
  table_dialect dialect;  ///< Has the names of columns in memory too.
  column_choice choice;
  std::string text;
  std::optional<std::size_t> rows_max;
  std::vector<memory_column> memory;
  std::vector<std::string> remarks;

  std::optional<table_fault> read_text(std::vector<located_column>& wanted,
                                       column_values& out) const {
    const auto width = dialect.names.size();
    table_records record(text, dialect.separator, dialect.rows, dialect.empty_rows ? width : 0);
    for (; out.rows != rows_max; ++out.rows) {
      const auto more = record.next();
      if (!more) return more.error();
      if (!*more) break;
      if (!has_table_width(record, dialect.names)) {
        return table_fault{record.line(), std::to_string(width) + " columns",
                           std::to_string(record.columns())};
      }
      if ((out.rows + 1) * wanted.size() > elements_max) {
        return table_fault{record.line(), "at most " + std::to_string(elements_max) + " numbers",
                           "more"};
      }
      for (std::size_t i = 0; i < wanted.size(); ++i) {
        auto& [position, parser] = wanted[i];
        const auto cell = position < record.columns() ? record.field(position) : std::string_view();
        const auto value = parser.parse(cell);
        if (!value) return parser.fault(record.line(), cell);
        out.columns[i].push_back(*value);
      }
    }
    return std::nullopt;
  }

  std::optional<table_fault> read_memory(const column_request& request, located_column& wanted,
                                         std::vector<double>& out,
                                         std::span<const double>& view) const {
    const auto& column = memory[wanted.first];
    const bool plain = request.levels.empty() && !request.presence_only;
    if (plain && column.texts.empty() &&
        std::ranges::none_of(column.borrowed, [](double x) { return std::isinf(x); })) {
      view = column.borrowed;
      return std::nullopt;
    }
    for (std::size_t row = 0; row < column.borrowed.size() + column.texts.size(); ++row) {
      const bool is_text = !column.texts.empty();
      if (!is_text && std::isnan(column.borrowed[row])) {
        out.push_back(missing_cell);
        continue;
      }
      const auto cell = is_text ? column.texts[row] : shortest_decimal(column.borrowed[row]);
      const auto value = wanted.second.parse(cell);
      if (!value) return wanted.second.fault(row + 1, cell);
      out.push_back(*value);
    }
    return std::nullopt;
  }
};

column_table::column_table(std::shared_ptr<const source> data) : source_(std::move(data)) {}

result<column_table, data_error> column_table::open(const starling::dataset::csv& options) {
  const auto reject = [&options](const data_error& e) {
    return failure{table_error(options.path.string(), {0, e.expected, e.found})};
  };
  auto file = input_file::open(options.path);
  if (!file) return reject(file.error());
  auto bytes = file->rest(table_bytes_max);
  if (!bytes) return reject(bytes.error());
  return parse(*std::move(bytes), options);
}

result<column_table, data_error> column_table::parse(std::string bytes,
                                                     const starling::dataset::csv& options) {
  auto data = std::make_shared<source>();
  data->file = options.path.string();
  auto table = open_table(std::move(bytes), options);
  if (!table) return failure{table_error(data->file, table.error())};
  auto dialect = dialect_of(*table, table->options);
  if (!dialect) return failure{table_error(data->file, dialect.error())};
  auto choice = choose_columns(dialect->names, {.columns = options.columns});
  if (!choice) return failure{table_error(data->file, choice.error())};
  data->dialect = *std::move(dialect);
  data->choice = *std::move(choice);
  data->text = std::move(table->text);
  data->remarks = std::move(table->remarks);
  data->rows_max = rows_before_total(data->text, data->dialect);
  if (data->rows_max)
    data->remarks.emplace_back("left out: the last row, which adds up the others");
  return column_table(std::move(data));
}

result<column_table, data_error> column_table::from_columns(std::string name,
                                                            std::vector<memory_column> columns) {
  auto data = std::make_shared<source>();
  data->file = std::move(name);
  data->memory = std::move(columns);
  for (auto& column : data->memory) {
    const auto rows =
        std::max({column.numbers.size(), column.texts.size(), column.borrowed.size()});
    const auto cells = column.numbers.size() + column.texts.size() + column.borrowed.size();
    if (!data->rows_max) data->rows_max = rows;
    if (column.borrowed.empty()) column.borrowed = column.numbers;
    if (rows != data->rows_max || cells != rows) {
      return failure{
          table_error(data->file, {0,
                                   std::to_string(*data->rows_max) +
                                       " numbers or texts in column " + quoted_cell(column.name),
                                   std::to_string(rows)})};
    }
    data->dialect.names.push_back(one_spelling(column.name));
  }
  data->rows_max = data->rows_max.value_or(0);
  data->choice.columns.resize(data->memory.size());
  return column_table(std::move(data));
}

const std::vector<std::string>& column_table::names() const {
  return source_->dialect.names;
}

result<column_values, data_error> column_table::read(
    const std::vector<column_request>& requests) const {
  auto values = view(requests);
  if (values) values->copy_views();
  return values;
}

result<column_values, data_error> column_table::view(
    const std::vector<column_request>& requests) const {
  const auto reject = [this](const table_fault& fault) {
    return failure{table_error(source_->file, fault)};
  };
  std::vector<located_column> wanted;
  for (const auto& request : requests) {
    const auto position = find_column(names(), request.name);
    if (!position) return reject(position.error());
    const auto& choice = source_->choice.columns[*position];
    if (!choice.read) {
      return reject({0, "column " + quoted_cell(request.name), "that data.columns leaves it out"});
    }
    wanted.emplace_back(*position, cell_parser(request, source_->dialect.decimal, choice));
  }
  column_values out{0, std::vector<std::vector<double>>(requests.size()), source_->remarks};
  if (source_->memory.empty()) {
    if (const auto fault = source_->read_text(wanted, out)) return reject(*fault);
    for (const auto& column : wanted) column.second.add_remark(out.remarks);
    return out;
  }
  out.rows = source_->rows_max.value_or(0);
  out.views.resize(requests.size());
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (const auto fault =
            source_->read_memory(requests[i], wanted[i], out.columns[i], out.views[i])) {
      return reject(*fault);
    }
  }
  return out;
}

void column_values::copy_views() {
  for (std::size_t i = 0; i < views.size(); ++i) {
    if (!views[i].empty()) columns[i].assign(views[i].begin(), views[i].end());
  }
  views.clear();
}

std::size_t drop_incomplete_rows(column_values& values) {
  values.copy_views();
  std::vector<unsigned char> incomplete(values.rows);
  for (const auto& column : values.columns) {
    for (std::size_t row = 0; row < values.rows; ++row) {
      if (std::isnan(column[row])) incomplete[row] = 1;
    }
  }
  const auto dropped = static_cast<std::size_t>(std::ranges::count(incomplete, 1));
  if (dropped == 0) return 0;
  for (auto& column : values.columns) {
    std::size_t kept = 0;
    for (std::size_t row = 0; row < values.rows; ++row) {
      if (incomplete[row] == 0) column[kept++] = column[row];
    }
    column.resize(kept);
  }
  values.rows -= dropped;
  return dropped;
}

}  // namespace starling::optimizers
