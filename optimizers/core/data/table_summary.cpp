#include "optimizers/core/data/table_summary.hpp"

#include <algorithm>

namespace starling::optimizers {

namespace {

std::string describe_input(const column_summary& column) {
  std::string text = column.type == column_type::date ? "date, in days" : "number";
  if (column.type == column_type::category) {
    text = std::to_string(column.levels) + (column.levels == 1 ? " category" : " categories") +
           (column.pools_others ? ", and one for the rare ones" : "");
  }
  if (!column.unit.empty()) text += ", in " + column.unit;
  return column.marks_missing ? text + "; missing values are marked" : text;
}

}  // namespace

column_summary summary_of(const schema_column& column) {
  return {column.name,         column.type,          column.use, column.levels.size(),
          column.pools_others, column.marks_missing, column.unit};
}

std::string describe_column(const column_summary& column) {
  switch (column.use) {
    case column_use::input:
      return describe_input(column);
    case column_use::label:
      return column.type == column_type::category
                 ? "the label, with " + std::to_string(column.levels) + " classes"
                 : "the label, a quantity";
    case column_use::group:
      return "the group: its rows are held out together";
    case column_use::not_chosen:
      return "left out by data.columns";
    case column_use::empty:
      return "left out: it is empty";
    case column_use::constant:
      return "left out: it is the same everywhere";
    case column_use::identifier:
      return "left out: it is an identifier";
    case column_use::row_counter:
      return "left out: it counts the rows";
    case column_use::rare_values:
      return "left out: its values are too rare";
    case column_use::label_copy:
      return "left out: it is a copy of the label";
    case column_use::few_sites:
      return "left out: most sites lack it";
  }
  return {};
}

std::vector<std::string> column_lines(const table_summary& table, std::size_t lines_max) {
  const bool is_wide = table.columns.size() > lines_max;
  std::vector<const column_summary*> shown;
  for (const auto& column : table.columns) {
    const bool is_plain = column.use == column_use::input && column.type == column_type::number;
    if (!is_wide || !is_plain) shown.push_back(&column);
  }
  const auto numbers = table.columns.size() - shown.size();
  const auto others = shown.size() - std::min(shown.size(), lines_max);
  if (others > 0) {
    std::stable_partition(shown.begin(), shown.end(),
                          [](auto* one) { return one->use != column_use::input; });
    shown.resize(lines_max);
  }
  std::vector<std::string> lines;
  lines.reserve(shown.size() + 2);
  for (const auto* column : shown)
    lines.push_back("'" + column->name + "': " + describe_column(*column));
  if (numbers > 0) lines.push_back(std::to_string(numbers) + " other columns: numbers");
  if (others > 0) lines.push_back(std::to_string(others) + " more columns: see run.json");
  return lines;
}

}  // namespace starling::optimizers
