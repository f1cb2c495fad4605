#include "optimizers/datasets/columns/column_table.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/dialect.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"
#include "optimizers/datasets/table/table_examples.hpp"

namespace starling::optimizers {

using messages::failure;
using messages::result;

namespace {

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
  return {file, fault.line, fault.expected, fault.found, data_error::place::line, fault.why};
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

  label_codes codes;

  /// Calls `use` with each record of the table, until it returns a fault.
  template <class Use>
  std::optional<table_fault> for_each_record(const column_table& table, column_values& out,
                                             const Use& use) const {
    const auto width = dialect.names.size();
    table_records record(std::string_view(text).substr(0, dialect.rows_end), dialect.separator,
                         dialect.rows, width);
    std::vector<std::uint64_t> empty;
    for (std::size_t row = 0;;) {
      const auto more = record.next();
      if (!more) return more.error();
      if (!*more) break;
      std::size_t blanks = 0;
      while (blanks < record.columns() && record.field(blanks).empty()) ++blanks;
      if (!table.every_row_ && blanks == record.columns()) {
        empty.push_back(record.line());
        continue;
      }
      if (!table.every_row_ && row == rows_max) {
        out.remarks.emplace_back("left out: the last row, which adds up the others");
        break;
      }
      if (!has_table_width(record, dialect.names)) {
        return table_fault{record.line(), std::to_string(width) + " columns",
                           std::to_string(record.columns())};
      }
      ++row;
      if (!table.kept_.empty() && !table.kept_.at(row - 1)) continue;
      out.lines.push_back(record.line());
      ++out.rows;
      if (auto fault = use(record)) return fault;
    }
    if (!empty.empty())
      out.remarks.push_back("left out: " + lines_text(empty) + ", without any value");
    return std::nullopt;
  }

  std::optional<table_fault> read_text(const column_table& table,
                                       std::vector<located_column>& wanted,
                                       column_values& out) const {
    return for_each_record(
        table, out, [&](const table_records& record) -> std::optional<table_fault> {
          if (out.rows * wanted.size() > elements_max) {
            return table_fault{record.line(),
                               "at most " + std::to_string(elements_max) + " numbers", "more"};
          }
          for (std::size_t i = 0; i < wanted.size(); ++i) {
            auto& [position, parser] = wanted[i];
            const auto cell =
                position < record.columns() ? record.field(position) : std::string_view();
            const auto value = parser.parse(cell);
            if (!value) return parser.fault(record.line(), cell);
            out.columns[i].push_back(*value);
          }
          return std::nullopt;
        });
  }

  std::optional<table_fault> read_memory(const std::vector<bool>& kept,
                                         const column_request& request, located_column& wanted,
                                         std::vector<double>& out,
                                         std::span<const double>& view) const {
    const auto& column = memory[wanted.first];
    const bool plain = kept.empty() && request == column_request{request.name};
    if (plain && column.texts.empty() &&
        std::ranges::none_of(column.borrowed, [](double x) { return std::isinf(x); })) {
      view = column.borrowed;
      return std::nullopt;
    }
    for (std::size_t row = 0; row < column.borrowed.size() + column.texts.size(); ++row) {
      if (!kept.empty() && !kept.at(row)) continue;
      const bool is_text = !column.texts.empty();
      if (!is_text && std::isnan(column.borrowed[row])) {
        out.push_back(missing_cell);
        continue;
      }
      const auto cell = is_text ? column.texts[row] : exact_field(column.borrowed[row]);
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
    return failure{table_error(options.path.string(), {0, e.expected, e.found, e.why})};
  };
  auto bytes = read_table_bytes(options.path);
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
  data->remarks.insert(data->remarks.end(), data->dialect.remarks.begin(),
                       data->dialect.remarks.end());
  data->codes = std::move(table->codes);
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
  column_values out{0, std::vector<std::vector<double>>(requests.size()), source_->remarks};
  std::vector<located_column> wanted;
  for (const auto& request : requests) {
    const auto position = find_column(names(), request.name);
    if (!position) return reject(position.error());
    const auto& choice = source_->choice.columns[*position];
    if (!choice.read) {
      return reject({0, "column " + quoted_cell(request.name), "that data.columns leaves it out"});
    }
    wanted.emplace_back(
        *position, cell_parser(request, source_->dialect.decimal, choice,
                               source_->codes.contains(*position) ? source_->codes.at(*position)
                                                                  : label_codes::mapped_type()));
    const auto& units = source_->dialect.units;
    if (request.levels.empty() && !choice.type && *position < units.size() &&
        !units[*position].empty()) {
      out.remarks.push_back(attributed(
          out.causes, {run_cause::units_not_converted, request.name},
          "column " + quoted_cell(request.name) + " is in " + quoted_cell(units[*position]) +
              " and is not converted; if other tables differ, give it a factor in `columns`"));
    }
  }
  if (source_->memory.empty()) {
    if (const auto fault = source_->read_text(*this, wanted, out)) return reject(*fault);
    for (const auto& column : wanted) column.second.add_remark(out.remarks);
    return out;
  }
  for (std::size_t row = 0; row < kept_.size(); ++row) {
    if (kept_[row]) out.lines.push_back(row + 1);
  }
  out.rows = kept_.empty() ? source_->rows_max.value_or(0) : out.lines.size();
  out.views.resize(requests.size());
  for (std::size_t i = 0; i < requests.size(); ++i) {
    if (const auto fault =
            source_->read_memory(kept_, requests[i], wanted[i], out.columns[i], out.views[i])) {
      return reject(*fault);
    }
    wanted[i].second.add_remark(out.remarks);
  }
  return out;
}

result<std::vector<std::string>, data_error> column_table::texts(const std::string& name) const {
  const auto position = find_column(names(), name);
  if (!position) return failure{table_error(source_->file, position.error())};
  std::vector<std::string> cells;
  if (!source_->memory.empty()) {
    const auto& column = source_->memory[*position];
    for (std::size_t row = 0; row < source_->rows_max; ++row) {
      if (kept_.empty() || kept_.at(row))
        cells.push_back(column.texts.empty() ? exact_field(column.borrowed[row])
                                             : column.texts[row]);
    }
    return cells;
  }
  column_values counted;
  const auto fault = source_->for_each_record(*this, counted, [&](const table_records& record) {
    cells.emplace_back(*position < record.columns() ? record.field(*position) : "");
    return std::optional<table_fault>();
  });
  if (fault) return failure{table_error(source_->file, *fault)};
  return cells;
}

column_table column_table::with_every_row() const {
  column_table table(source_);
  table.every_row_ = true;
  return table;
}

column_table column_table::only_rows(std::vector<bool> kept) const {
  auto table = *this;
  table.kept_ = std::move(kept);
  return table;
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
