#include "optimizers/datasets/columns/reader_comparison.hpp"

#include <algorithm>

#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/columns/cell_parser.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::optimizers {

namespace {

/// Numbers and dates may be written in different ways.
bool have_same_meaning(std::string_view a, std::string_view b) {
  if (a == b || (means_missing(a) && means_missing(b))) return true;
  const auto x = read_float64(a, '.'), y = read_float64(b, '.');
  if (x && y) return are_same_values({&*x, 1}, {&*y, 1});
  const auto day = read_date(a, column_request::form::date);
  return day && day == read_date(b, column_request::form::date);
}

bool have_same_texts(const typed_column& a, const typed_column& b) {
  if (a.size() != b.size()) return false;
  std::string first, second;
  bool labels_differ = false;
  bool all_have_labels = true;
  for (std::size_t row = 0; row < a.size(); ++row) {
    const auto code = b.stored(row, second);
    if (!have_same_meaning(a.stored(row, first), code)) return false;
    all_have_labels = all_have_labels && (code.empty() || b.labels.contains(code));
    labels_differ = labels_differ || !have_same_meaning(a.shown(row, first), b.shown(row, second));
  }
  return !(labels_differ && all_have_labels);
}

bool have_same_numbers(const column_table& a, const column_table& b, const std::string& name) {
  const column_request request{.name = name, .lenient = true};
  const auto first = a.read({request}), second = b.read({request});
  return !first || !second || are_same_values(first->columns[0], second->columns[0]);
}

}  // namespace

std::optional<std::string> reader_dependent_column(const column_table& table, table_use use) {
  const auto v1 = table.with_reader(reader_version::v1), v2 = table.with_reader(reader_version::v2);
  if (!v1) return std::nullopt;
  const auto all = first_positions(v1->names().size());
  const auto first = v1->typed(all);
  if (!first) return std::nullopt;
  if (!v2 || v1->names() != v2->names()) return "";
  const auto second = v2->typed(all);
  if (!second) return "";
  for (const auto i : all) {
    const auto& name = v2->names()[i];
    if (!have_same_texts(*first->columns[i], *second->columns[i])) return name;
    const bool has_codes = use == table_use::statistics && !second->columns[i]->labels.empty();
    if (has_codes && !have_same_numbers(*v1, *v2, name)) return name;
  }
  return std::nullopt;
}

std::optional<std::string> reader_dependent_column(starling::dataset::csv file) {
  if (std::error_code absent; file.path == "-" || is_other(file.path, absent)) return std::nullopt;
  file.columns.clear();
  const auto table = column_table::open(file);
  return table ? reader_dependent_column(*table, table_use::training) : std::nullopt;
}

}  // namespace starling::optimizers
