#include "deploy/modules/scripts/script_table.hpp"

#include <algorithm>
#include <cmath>

#include <nlohmann/json.hpp>

#include "messages/types/attributed_error.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::deploy {

namespace {

using optimizers::column_cells;
using optimizers::typed_table;
using column_choice = optimizers::column_choice::column;
using variable_type = dataset::variable::kind;
using use = dataset::column::use;

[[noreturn]] void reject(const optimizers::data_error& error) {
  throw attributed_error<std::invalid_argument>(error.why, to_string(error));
}

/// A text is its position in `levels`, and a missing cell is NaN.
struct encoded_column {
  const char* type;
  std::vector<double> cells{};
  std::vector<std::string> levels{};
};

encoded_column as_texts(column_cells& column, bool are_declared) {
  const auto& coded = column.coded();
  encoded_column out{"text", {}, coded.words};
  for (const auto code : coded.codes) {
    const bool is_missing =
        code == optimizers::coded_cells::empty || (!are_declared && coded.are_missing[code]);
    out.cells.push_back(is_missing ? std::nan("") : code);
  }
  return out;
}

encoded_column as_numbers(typed_table& table, std::size_t position, float factor) {
  auto& column = table.cells(position);
  const auto& name = table.names()[position];
  const auto& numbers = column.numbers();
  if (numbers.misfits > 0) {
    reject(table.error({table.line(numbers.first_misfit),
                        "a number in column '" + name + "'",
                        "'" + column.text_at(numbers.first_misfit).substr(0, 40) + "'",
                        {run_cause::not_a_number, name}}));
  }
  encoded_column out{"number"};
  const double exact = optimizers::widened(factor);
  for (const double x : numbers.values) out.cells.push_back(x * exact);
  return out;
}

std::optional<variable_type> declared_type(const typed_table& table, std::size_t position) {
  for (const auto& one : table.options().variables) {
    const auto at = optimizers::find_column(table.names(), one.name);
    if (at && *at == position) return one.type;
  }
  return std::nullopt;
}

encoded_column encode_column(typed_table& table, std::size_t position,
                             const column_choice& choice) {
  auto& column = table.cells(position);
  const auto declared = declared_type(table, position);
  if (choice.type == use::number) return as_numbers(table, position, choice.factor);
  if (declared == variable_type::category) return as_texts(column, true);
  if (choice.type == use::text || declared == variable_type::text || column.is_labelled())
    return as_texts(column, false);
  // Words for yes and no, codes such as 0389, and amounts such as "50 kg" stay as they are written.
  if (column.source().what != optimizers::typed_column::kind::date) {
    const auto& numbers = column.numbers();
    if (numbers.misfits == 0 && numbers.unit.empty() && !numbers.has_truth_words &&
        !column.has_padded_numbers())
      return as_numbers(table, position, 1);
  }
  const auto& days = column.dates();
  if (days.misfits > 0) return as_texts(column, false);
  return {"date", {days.values.begin(), days.values.end()}};
}

std::vector<bool> allowed_columns(const std::vector<std::string>& names,
                                  const std::vector<std::string>& allowed) {
  std::vector<bool> is_allowed(names.size(), allowed.empty());
  for (const auto& name : allowed) {
    if (const auto at = optimizers::find_column(names, name)) is_allowed[*at] = true;
  }
  return is_allowed;
}

}  // namespace

script_table read_script_table(const table_source& source) {
  auto table = typed_table::open(source.options);
  if (!table) reject(table.error());
  const auto& names = table->names();
  const auto choice = optimizers::choose_columns(names, source.options);
  if (!choice) reject(table->error(choice.error()));
  const auto is_allowed = allowed_columns(names, source.allowed);
  script_table out{{}, table->source().remarks, table->source().causes};
  auto columns = nlohmann::json::object();
  auto order = nlohmann::json::array();
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!is_allowed[i] || !choice->columns[i].read) continue;
    if (columns.contains(names[i]))
      reject(table->error({0, "one column named '" + names[i] + "'", "several"}));
    const auto one = encode_column(*table, i, choice->columns[i]);
    columns[names[i]] = {{"type", one.type}, {"levels", one.levels}};
    order.push_back(names[i]);
    out.bytes.append(reinterpret_cast<const char*>(one.cells.data()),
                     one.cells.size() * sizeof(double));
  }
  const nlohmann::json head{{"rows", table->rows().size()}, {"names", order}, {"columns", columns}};
  out.bytes.insert(0, head.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n');
  return out;
}

bool is_mapped(const dataset::csv& options) {
  return !optimizers::mapping_file_of(options).empty() ||
         std::ranges::any_of(options.columns, [](const auto& one) { return one.factor != 1; });
}

}  // namespace starling::deploy
