#include "optimizers/inference/inputs/table_misfits.hpp"

#include <algorithm>
#include <map>

#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/column_roles.hpp"
#include "optimizers/datasets/typed/level_index.hpp"
#include "optimizers/datasets/typed/typed_table.hpp"

namespace starling::optimizers {

namespace {

struct known_levels {
  std::vector<std::string> levels;
  bool pools_others = false;  ///< The model has an input for rare categories.
};

/// By column, also the label.
std::map<std::string, known_levels> levels_by_column(const table_schema& schema) {
  std::map<std::string, known_levels> known;
  if (!schema.classes.empty()) known[schema.label] = {schema.classes};
  if (schema.typed) {
    for (const auto& column : schema.typed->columns) {
      if (column.use == column_use::input && column.type == column_type::category)
        known[column.name] = {column.levels, column.pools_others};
    }
    return known;
  }
  for (const auto& input : schema.inputs) {
    if (const auto at = input.find('='); at != std::string::npos)
      known[input.substr(0, at)].levels.push_back(input.substr(at + 1));
  }
  return known;
}

bool has_other_levels(const coded_cells& cells, const known_levels& known,
                      std::size_t smallest_cell) {
  const level_index index(known.levels);
  std::size_t rows = 0;
  for (std::size_t i = 0; i < cells.words.size(); ++i) {
    const bool is_rare = cells.counts[i] < std::max(told_rows_min, smallest_cell);
    if (!cells.are_missing[i] && !(known.pools_others && is_rare) && !index.find(cells.words[i]))
      rows += cells.counts[i];
  }
  return rows >= std::max<std::size_t>(1, smallest_cell);
}

}  // namespace

std::vector<table_misfit> misfits_of_table(const table_schema& schema,
                                           const starling::dataset::csv& options) {
  auto table = typed_table::open(options);
  if (!table) return {};
  std::vector<table_misfit> found;
  for (const auto& [text, why] : table->source().causes) found.push_back({why, text});
  for (const auto& [name, known] : levels_by_column(schema)) {
    const auto position = find_column(table->names(), name);
    if (position && has_other_levels(table->cells(*position).coded(), known, options.smallest_cell))
      found.push_back({{run_cause::undeclared_level, name},
                       "column '" + name + "' has categories that the model does not know"});
  }
  return found;
}

}  // namespace starling::optimizers
