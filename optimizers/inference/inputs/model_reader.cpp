#include "optimizers/inference/inputs/model_reader.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/data/table_reader.hpp"

namespace starling::optimizers {

namespace {

std::vector<double> unscaled_input(const dataset& rows, const input_scaling& scaling,
                                   std::size_t input) {
  std::vector<double> values(rows.size());
  for (std::size_t row = 0; row < values.size(); ++row) {
    const double x = rows.input(row)[input];
    values[row] = scaling.offset.empty() ? x : x / scaling.factor[input] + scaling.offset[input];
  }
  return values;
}

std::vector<double> unscaled_targets(const dataset& rows, const target_scaling& scaling) {
  std::vector<double> values(rows.targets.begin(), rows.targets.end());
  for (double& y : values) y = y / scaling.factor + scaling.offset;
  return values;
}

/// The mean, where standard scaling has stored it; else the middle of the training range.
double training_centre_of(const table_schema& schema, const input_range& range, std::size_t input) {
  if (range.low.size() != schema.inputs.size() + schema.unnamed || input >= range.low.size())
    return std::nan("");
  const double low = range.low[input], high = range.high[input];
  const auto& scaling = schema.scaling;
  // A range has two standard deviations or more, and range scaling makes it about 1.
  const bool is_standard = !scaling.offset.empty() && scaling.factor[input] != 1 &&
                           (high - low) * scaling.factor[input] > 1.5;
  return is_standard ? scaling.offset[input] : (low + high) / 2;
}

/// A missing cell has been filled with a value of training, which says nothing about the reader.
void forget_filled_cells(double fill, reader_difference& column) {
  for (std::size_t row = 0; row < std::min(column.v1.size(), column.v2.size()); ++row) {
    if (column.v1[row] == column.v2[row] && are_same_values({&fill, 1}, {&column.v1[row], 1}))
      column.v1[row] = column.v2[row] = std::nan("");
  }
}

std::vector<reader_difference> differing_inputs(const table_schema& schema,
                                                const input_range& range, const dataset& v1,
                                                const dataset& v2) {
  std::vector<reader_difference> all;
  const auto add = [&all](reader_difference one) {
    if (!are_same_values(one.v1, one.v2)) all.push_back(std::move(one));
  };
  for (std::size_t i = 0; i < v1.features; ++i) {
    reader_difference input{
        i < schema.inputs.size() ? schema.inputs[i] : "", unscaled_input(v1, schema.scaling, i),
        unscaled_input(v2, schema.scaling, i), training_centre_of(schema, range, i)};
    if (i < schema.scaling.missing.size()) forget_filled_cells(schema.scaling.missing[i], input);
    add(std::move(input));
  }
  add({schema.label, unscaled_targets(v1, schema.target), unscaled_targets(v2, schema.target),
       schema.classes.empty() ? schema.target.offset : std::nan("")});
  return all;
}

}  // namespace

found_reader find_model_reader(const table_schema& schema, const input_range& range,
                               const dataset* v1, const dataset* v2,
                               const std::vector<held_out_split>& splits) {
  if (v1 == nullptr) return {};  // no release with reader 1 has accepted this table
  found_reader found;
  if (v2 != nullptr) {
    const auto differences = differing_inputs(schema, range, *v1, *v2);
    if (differences.empty() && v1->class_names == v2->class_names) return {};
    found = {infer_reader(differences), differences.empty() ? schema.label : differences[0].column};
  }
  const bool trained_on_v1 = find_held_out_rows(splits, *v1).has_value();
  const bool trained_on_v2 = v2 != nullptr && find_held_out_rows(splits, *v2).has_value();
  if (trained_on_v1 != trained_on_v2)
    found.version = trained_on_v1 ? reader_version::v1 : reader_version::v2;
  found.is_ambiguous = found.version == reader_version::unspecified;
  return found;
}

}  // namespace starling::optimizers
