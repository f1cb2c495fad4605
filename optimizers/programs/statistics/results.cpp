#include "optimizers/programs/statistics/results.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <stdexcept>

#include "messages/text/csv_field.hpp"
#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::programs {
namespace {

template <class Cell>
std::vector<Cell> cells_of_column(const result_table& table, std::string_view column) {
  const auto place = std::ranges::find(table.columns, column) - table.columns.begin();
  std::vector<Cell> cells;
  for (const auto& row : table.rows) {
    const auto* cell = place < std::ssize(row) ? std::get_if<Cell>(row.data() + place) : nullptr;
    if (cell == nullptr) {
      throw std::invalid_argument("'" + table.name + "' has no valid '" + std::string(column) +
                                  "'");
    }
    cells.push_back(*cell);
  }
  return cells;
}

void append_result_line(std::string& csv, const std::vector<result_cell>& cells) {
  for (const auto& cell : cells) {
    if (&cell != cells.data()) csv += ',';
    if (const auto* text = std::get_if<std::string>(&cell)) {
      csv += messages::csv_field(*text);
    } else if (std::isfinite(std::get<double>(cell))) {
      csv += number_text(std::get<double>(cell));
    } else if (cells.size() == 1) {
      csv += "\"\"";  // readers skip an empty line
    }
  }
  csv += '\n';
}

}  // namespace

std::vector<double> result_table::numbers(std::string_view column) const {
  return cells_of_column<double>(*this, column);
}

std::vector<std::string> result_table::texts(std::string_view column) const {
  return cells_of_column<std::string>(*this, column);
}

const result_table& program_results::table(std::string_view name) const {
  const auto found = std::ranges::find(tables, name, &result_table::name);
  if (found == tables.end()) throw std::invalid_argument("it has no '" + std::string(name) + "'");
  return *found;
}

double program_results::number(std::string_view fact) const {
  for (const auto& [name, cell] : facts) {
    if (name == fact && std::holds_alternative<double>(cell)) return std::get<double>(cell);
  }
  throw std::invalid_argument("it has no number '" + std::string(fact) + "'");
}

std::vector<double> program_outputs::numbers(const std::string& name, std::size_t size) const {
  const auto found = values.find(name);
  if (found == values.end() || found->second.size() != size) {
    throw std::invalid_argument("the program has no output '" + name + "' of " +
                                std::to_string(size) + " numbers, which its metadata promises");
  }
  return values_of(found->second);
}

std::vector<std::string> warnings_in_study(const program_results& analysis) {
  std::vector<std::string> lines;
  lines.reserve(analysis.warnings.size() + 1);
  for (const auto& warning : analysis.warnings) lines.push_back(analysis.analysis + ": " + warning);
  if (!analysis.failure.empty())
    lines.push_back(analysis.analysis + " has no result: " + analysis.failure);
  return lines;
}

std::string number_text(double value) {
  std::array<char, 32> digits{};
  auto* const end = digits.data() + digits.size();
  const bool whole = std::abs(value) < 1e15 && value == std::floor(value);
  const auto written = whole ? std::to_chars(digits.data(), end, static_cast<std::int64_t>(value))
                             : std::to_chars(digits.data(), end, value);
  return {digits.data(), written.ptr};
}

std::string to_csv(const result_table& table) {
  std::string csv;
  append_result_line(csv, {table.columns.begin(), table.columns.end()});
  for (const auto& row : table.rows) append_result_line(csv, row);
  return csv;
}

program_outputs program_outputs::below(const std::string& prefix) const {
  program_outputs part{{}, sites};
  for (const auto& [name, value] : values) {
    if (name.starts_with(prefix)) part.values[name.substr(prefix.size())] = value;
  }
  return part;
}

}  // namespace starling::programs
