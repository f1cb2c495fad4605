#include "optimizers/inference/inputs/unit_factors.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <utility>

#include "messages/text/listed.hpp"
#include "optimizers/core/data/input_file.hpp"
#include "optimizers/core/data/scaling.hpp"
#include "optimizers/datasets/sources/table_sources.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "optimizers/datasets/table/dialect.hpp"

namespace starling::optimizers {

namespace {

bool is_column_position(const std::string& name) {
  return name.find_first_not_of("0123456789") == std::string::npos;
}

/// The model's own spelling of an input or the target.
std::optional<std::string> model_column(std::vector<std::string> inputs, const std::string& target,
                                        const std::string& name) {
  inputs.push_back(target);
  if (std::ranges::find(inputs, name) != inputs.end()) return name;
  if (is_column_position(name)) return std::nullopt;
  const auto found = find_column(inputs, name);
  return found ? std::optional(inputs[*found]) : std::nullopt;
}

/// The header of the column at `position`; the position itself where the table is not at hand.
std::string header_at(const starling::dataset::csv& table, const std::string& position) {
  if (std::error_code absent; !is_regular_file(table.path, absent)) return position;
  auto bytes = read_table_bytes(table.path, table.reader);
  if (!bytes) return position;
  const auto text = open_table(*std::move(bytes), table);
  if (!text) return position;
  const auto dialect = dialect_of(*text, text->options);
  if (!dialect) return position;
  const auto found = find_column(dialect->names, position);
  return found ? dialect->names[*found] : position;
}

}  // namespace

column_factors factors_of_table(const starling::dataset::csv& table, const dataset& train) {
  column_factors factors;
  const auto learned = [&](const std::string& name) {
    return model_column(train.feature_names, train.target_name, name);
  };
  for (const auto& column : table.columns) {
    if (column.factor == 1 && factors.empty()) continue;
    auto name = learned(column.name);
    if (!name && is_column_position(column.name)) {
      const auto header = header_at(table, column.name);
      name = header == column.name ? header : learned(header);
    }
    if (name) factors[*name] = column.factor;
  }
  std::erase_if(factors, [](const auto& entry) { return entry.second == 1; });
  return factors;
}

const column_factors& unit_factors::by_default() const {
  const auto own = sites.find(own_site);
  return own == sites.end() ? common : own->second;
}

bool unit_factors::differ_by_site() const {
  return std::ranges::any_of(sites, [&](const auto& site) { return site.second != by_default(); });
}

void erase_unused_columns(std::vector<starling::dataset::column>& columns,
                          const table_schema& schema) {
  if (schema.inputs.empty()) return;
  std::erase_if(columns, [&](const auto& column) {
    return !is_column_position(column.name) &&
           !model_column(schema.inputs, schema.label, column.name);
  });
}

messages::result<column_factors, std::string> choose_factors(
    const unit_factors& units, const table_schema& schema, const std::string& site,
    const std::vector<starling::dataset::column>& overrides) {
  const auto named = units.sites.find(site);
  if (!site.empty() && site != common_site && named == units.sites.end()) {
    std::vector<std::string> names;
    names.reserve(units.sites.size());
    for (const auto& one : units.sites) names.push_back(one.first);
    return messages::failure{"the model has no site '" + site + "'" +
                             (names.empty() ? ": it records no hosts with tables of their own"
                                            : " (accepted: " + messages::listed(names) + ")")};
  }
  auto factors = site.empty() ? units.by_default() : units.common;
  if (!site.empty() && named != units.sites.end()) factors = named->second;
  for (const auto& column : overrides) {
    const auto name = model_column(schema.inputs, schema.label, column.name);
    if (!name || column.what != starling::dataset::column::use::number) {
      return messages::failure{"data.columns: '" + column.name +
                               "' cannot be set here (accepted: NAME: FACTOR, for a numeric "
                               "column that the model was trained on)"};
    }
    factors[*name] = column.factor;
  }
  std::erase_if(factors, [](const auto& entry) { return entry.second == 1; });
  return factors;
}

messages::result<std::vector<float>, std::string> factors_by_input(const column_factors& factors,
                                                                   const table_schema& schema) {
  std::vector<float> by_input;
  for (const auto& [name, factor] : factors) {
    if (name == schema.label) continue;
    const auto input = std::ranges::find(schema.inputs, name);
    if (input == schema.inputs.end()) {
      return messages::failure{"the unit factor of column " + name +
                               " applies to tables only: in the swarm file, name the column "
                               "instead of giving its position"};
    }
    by_input.resize(schema.inputs.size(), 1);
    by_input[static_cast<std::size_t>(input - schema.inputs.begin())] = factor;
  }
  return by_input;
}

float missing_value(const input_scaling& scaling, std::size_t input) {
  const bool recorded = input < scaling.missing.size() && !std::isnan(scaling.missing[input]);
  if (recorded) return scaling.missing[input];
  return input < scaling.offset.size() ? scaling.offset[input] : 0;
}

void preprocess_inputs(const table_schema& schema, const std::vector<float>& factors,
                       dataset& examples) {
  const auto& names = schema.inputs;
  for (std::size_t row = 0; row < examples.inputs.size(); row += examples.features) {
    float* const x = examples.inputs.data() + row;
    for (std::size_t i = 0; i < factors.size(); ++i) x[i] *= factors[i];
    for (std::size_t i = 0; i < examples.features; ++i) {
      if (!std::isnan(x[i])) continue;
      x[i] = missing_value(schema.scaling, i);
      if (i + 1 < names.size() && names[i + 1] == names[i] + " missing") x[i + 1] = 1;
    }
  }
  apply(schema.scaling, examples);
}

std::string describe_factors(const column_factors& factors) {
  std::string text;
  for (const auto& [name, factor] : factors) {
    std::array<char, 32> digits{};
    char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), factor).ptr;
    text.append(text.empty() ? "" : ", ").append(name).append(" × ").append(digits.data(), end);
  }
  return text.empty() ? "no unit factors" : text;
}

std::string describe_sites(const unit_factors& units) {
  std::map<column_factors, std::string> groups;
  for (const auto& [site, factors] : units.sites) {
    auto& names = groups[factors];
    names.append(names.empty() ? "" : ", ").append(site);
  }
  std::string text;
  for (const auto& [factors, names] : groups) {
    text.append(text.empty() ? "" : "; ").append(names).append(": ");
    text += describe_factors(factors);
  }
  return text;
}

std::vector<std::string> cell_unit_warnings(const table_schema& trained, const data_split& data) {
  std::vector<std::string> warnings;
  for (const auto& [column, unit] : data.cell_units) {
    const auto before = trained.cell_units.find(column);
    if (before == trained.cell_units.end() || before->second == unit) continue;
    warnings.push_back("it was trained on '" + column + "' in '");
    warnings.back() += before->second + "', and these data have '";
    warnings.back() += unit + "'; give a factor in data.columns";
  }
  return warnings;
}

}  // namespace starling::optimizers
