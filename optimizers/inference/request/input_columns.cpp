#include "optimizers/inference/request/input_columns.hpp"

#include <algorithm>
#include <string_view>

#include "optimizers/core/data/typed_schema.hpp"

namespace starling::optimizers {

namespace {

constexpr std::string_view missing_input_suffix = " missing";

bool is_indicator_of(std::string_view input, std::string_view column) {
  if (!input.starts_with(column)) return false;
  input.remove_prefix(column.size());
  return input.starts_with('=') || input == missing_input_suffix;
}

}  // namespace

input_columns columns_of_schema(const table_schema& schema) {
  if (!schema.typed) return columns_of_inputs(schema.inputs);
  input_columns out;
  std::size_t first = 0;
  for (const auto& column : schema.typed->columns) {
    if (column.use == column_use::input) out.names.push_back(column.name);
    for (std::size_t i = column.type == column_type::category ? 0 : 1; i < column.width(); ++i)
      out.indicators.push_back(first + i);
    first += column.width();
  }
  return out;
}

input_columns columns_of_inputs(const std::vector<std::string>& inputs) {
  input_columns out;
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const auto& input = inputs[i];
    if (!out.names.empty() && is_indicator_of(input, out.names.back())) {
      out.indicators.push_back(i);
      continue;
    }
    const auto column = input.substr(0, input.find('='));
    const bool category = column != input;
    if (category && i + 1 < inputs.size() && is_indicator_of(inputs[i + 1], column)) {
      out.names.push_back(column);
      out.indicators.push_back(i);
      // Categories such as "a=b=1", "a=b=2" may be those of the column "a=b".
      if (std::ranges::count(input, '=') > 1) out.certain = false;
      continue;
    }
    if (category || input.ends_with(missing_input_suffix)) out.certain = false;
    out.names.push_back(input);
  }
  return out;
}

}  // namespace starling::optimizers
