#include "optimizers/datasets/columns/text_source.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <utility>

#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/table/left_out_rows.hpp"
#include "optimizers/datasets/table/table_examples.hpp"

namespace starling::optimizers {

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

/// Saves that test, which reads all columns, where one of numbers shows that it would fail.
bool may_end_in_total(const typed_column& column, std::size_t last) {
  const auto cells = column.numbers();
  if (cells.empty() || std::isnan(cells[last])) return true;
  double sum = 0, sizes = 0;
  for (const double x : cells.first(last)) {
    sum += std::isnan(x) ? 0 : x;
    sizes += std::isnan(x) ? 0 : std::abs(x);
  }
  return std::abs(cells[last] - sum) <= 2e-3 * std::abs(cells[last]) + 1e-6 * sizes;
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

class text_source final : public typed_source {
 public:
  text_source(table_text table, table_dialect dialect, bool may_have_total)
      : text_(std::move(table.text)),
        options_(std::move(table.options)),
        has_own_names_(!table.names.empty()),
        dialect_(std::move(dialect)),
        may_have_total_(may_have_total) {
    format = table.format.empty() ? "delimited text" : table.format;
    names = dialect_.names;
    units = dialect_.units;
    decimal = dialect_.decimal;
    remarks = std::move(table.remarks);
    remarks.insert(remarks.end(), dialect_.remarks.begin(), dialect_.remarks.end());
  }

  [[nodiscard]] shared_source with_reader(reader_version reader) const override {
    if (has_own_names_ || reader == or_latest(options_.reader)) return nullptr;
    auto options = options_;
    options.reader = reader;
    auto dialect = find_dialect(text_, options);
    if (!dialect) throw text_fault(dialect.error());
    if (dialect->separator == dialect_.separator) return nullptr;
    return source_of_text({text_, "utf-8", std::move(options)}, *std::move(dialect),
                          may_have_total_);
  }

  [[nodiscard]] source_columns read(const std::vector<std::size_t>& positions) const override {
    table_records record(std::string_view(text_).substr(0, dialect_.rows_end), dialect_.separator,
                         dialect_.rows, names.size());
    std::vector<typed_column> columns(positions.size());
    // Growing would leave freed blocks behind, which stay resident. A line has a byte for each
    // column.
    const auto share = text_.size() / std::max<std::size_t>(names.size(), 1);
    const auto lines =
        std::min(static_cast<std::size_t>(std::ranges::count(text_, '\n')) + 1, share);
    for (auto& column : columns) {
      column.decimal = decimal;
      column.is_guessed = true;
      column.reserve_texts(lines, share);
    }
    source_rows rows;
    rows.lines.reserve(lines);
    std::vector<std::uint64_t> empty;
    std::size_t last = 0;  // of the rows that are not empty
    for (;; ++rows.count) {
      const auto more = record.next();
      if (!more) throw text_fault(more.error());
      if (!*more) break;
      std::size_t blanks = 0;
      while (blanks < record.columns() && record.field(blanks).empty()) ++blanks;
      const bool is_empty = blanks == record.columns();
      if (!is_empty && !has_table_width(record, names)) {
        throw text_fault({record.line(), std::to_string(names.size()) + " columns",
                          std::to_string(record.columns())});
      }
      if (rows.count * positions.size() > elements_max) {
        throw text_fault(
            {record.line(), "at most " + std::to_string(elements_max) + " numbers", "more"});
      }
      if (is_empty) empty.push_back(record.line());
      is_empty ? rows.not_data.push_back(rows.count) : void(last = rows.count);
      rows.lines.push_back(record.line());
      for (std::size_t i = 0; i < positions.size(); ++i)
        columns[i].add_text(positions[i] < record.columns() ? record.field(positions[i]) : "");
    }
    auto out = finished_columns(std::move(columns), rows.count);
    const auto fits = [last](const auto& column) { return may_end_in_total(*column, last); };
    if (may_have_total_ && std::ranges::all_of(out.columns, fits) &&
        rows_before_total(text_, dialect_) == rows.count - empty.size() - 1) {
      rows.remarks.emplace_back("left out: the last row, which adds up the others");
      rows.not_data.insert(std::ranges::lower_bound(rows.not_data, last), last);
    }
    if (!empty.empty())
      rows.remarks.push_back("left out: " + lines_text(empty) + ", without any value");
    out.rows = std::move(rows);
    return out;
  }

 private:
  std::string text_;
  starling::dataset::csv options_;
  bool has_own_names_;
  table_dialect dialect_;
  bool may_have_total_;
};

}  // namespace

shared_source source_of_text(table_text table, table_dialect dialect, bool may_have_total) {
  return std::make_shared<text_source>(std::move(table), std::move(dialect), may_have_total);
}

}  // namespace starling::optimizers
