#pragma once

#include <algorithm>
#include <armadillo>
#include <cmath>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/core/reports/run_result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/memory_column.hpp"
#include "optimizers/core/layers/parameter_block.hpp"

namespace starling {

// A matrix has one example in each column, as in mlpack, which is also how a data set is stored.
// A view shares the memory of its argument, which must outlive it. Keep the view of a constant in a
// `const` variable: Armadillo has no read-only matrix.
// NOLINTBEGIN(readability-const-return-type)

/// A view, features × examples, through which the data set can be filled in place.
inline arma::fmat as_matrix(optimizers::dataset& data) {
  if (data.inputs.size() != data.features * data.size())
    throw std::invalid_argument("the data set has " + std::to_string(data.inputs.size()) +
                                " inputs, but features × targets is " +
                                std::to_string(data.features * data.size()));
  return {data.inputs.data(), data.features, data.size(), false, true};
}
inline const arma::fmat as_matrix(const optimizers::dataset& data) {
  return as_matrix(const_cast<optimizers::dataset&>(data));
}
void as_matrix(optimizers::dataset&&) = delete;

/// A view of a model; `as_vector<double>` for the point that a search has found.
/// Throws: logic_error for the other precision.
template <class Number = float>
const arma::Col<Number> as_vector(const messages::tensor& values) {
  if constexpr (std::is_same_v<Number, double>) {
    return {const_cast<double*>(values.doubles().data()), values.size(), false, true};
  } else {
    return {const_cast<float*>(values.values().data()), values.size(), false, true};
  }
}
template <class Number = float>
void as_vector(messages::tensor&&) = delete;

/// A view of one block of a model's layout: inputs × outputs for weights, one row for a bias.
inline const arma::fmat as_matrix(const messages::tensor& model,
                                  const optimizers::parameter_block& block) {
  if (block.size() == 0 || block.offset > model.size() ||
      block.size() > model.size() - block.offset)
    throw std::invalid_argument("block '" + block.name + "' is not within the model's " +
                                std::to_string(model.size()) + " parameters");
  const std::size_t outputs = block.shape.empty() ? 1 : block.shape.front();
  return {const_cast<float*>(model.values().data()) + block.offset, block.size() / outputs, outputs,
          false, true};
}
void as_matrix(messages::tensor&&, const optimizers::parameter_block&) = delete;

// NOLINTEND(readability-const-return-type)

/// Copies a matrix or an expression, column by column, as float32.
template <class Number, class Expression>
messages::tensor to_tensor(const arma::Base<Number, Expression>& values) {
  const auto& matrix = values.get_ref().eval();
  auto copy = messages::tensor::uninitialised(matrix.n_elem);
  std::transform(matrix.begin(), matrix.end(), copy.mutate().begin(),
                 [](Number one) { return static_cast<float>(one); });
  return copy;
}

/// Copies examples, because a data set owns its memory. `classes`: 0 for regression.
/// Throws: invalid_argument for sizes that differ, a non-finite number or a wrong label.
template <class Input, class Target>
std::shared_ptr<optimizers::dataset> to_dataset(const arma::Mat<Input>& inputs,
                                                const arma::Mat<Target>& targets,
                                                std::size_t classes) {
  if (inputs.is_empty() || inputs.n_cols != targets.n_elem) {
    throw std::invalid_argument("the inputs are " + std::to_string(inputs.n_rows) + " × " +
                                std::to_string(inputs.n_cols) + ", and there are " +
                                std::to_string(targets.n_elem) +
                                " targets\nhint: give one column and one target for each example");
  }
  auto data = std::make_shared<optimizers::dataset>();
  data->name = "matrix";
  data->features = inputs.n_rows;
  data->classes = classes;
  data->inputs.assign(inputs.begin(), inputs.end());
  data->targets.assign(targets.begin(), targets.end());
  const auto is_finite = [](float one) { return std::isfinite(one); };
  for (std::size_t i = 0; i < data->size(); ++i) {
    const float y = data->targets[i];
    if (!is_finite(y) || !std::ranges::all_of(data->input(i), is_finite))
      throw std::invalid_argument("example " + std::to_string(i) + " has a non-finite number");
    if (classes > 0 && (y < 0 || y >= static_cast<float>(classes) || y != std::floor(y)))
      throw std::invalid_argument("example " + std::to_string(i) + " has the label " +
                                  std::to_string(y) + " (accepted: whole numbers from 0 to " +
                                  std::to_string(classes - 1) + ")");
  }
  return data;
}

/// Copies examples into a table for `swarm::fit`, which scales and splits it as it would a file.
/// NaN is missing. `names`: of the features; empty: x1, x2 and so on. The label is called y.
/// Throws: invalid_argument for sizes that differ.
template <class Input, class Target>
dataset::csv to_table(const arma::Mat<Input>& inputs, const arma::Mat<Target>& targets,
                      const std::vector<std::string>& names = {}) {
  if (inputs.is_empty() || inputs.n_cols != targets.n_elem ||
      (!names.empty() && names.size() != inputs.n_rows)) {
    throw std::invalid_argument("the inputs are " + std::to_string(inputs.n_rows) + " × " +
                                std::to_string(inputs.n_cols) + ", and there are " +
                                std::to_string(targets.n_elem) + " targets and " +
                                std::to_string(names.size()) +
                                " names\nhint: give one column and one target for each example, "
                                "and a name for each row or none");
  }
  auto columns = std::make_shared<std::vector<optimizers::memory_column>>();
  for (std::size_t i = 0; i < inputs.n_rows; ++i) {
    columns->push_back({names.empty() ? 'x' + std::to_string(i + 1) : names[i],
                        {inputs.begin_row(i), inputs.end_row(i)}});
  }
  columns->push_back({"y", {targets.begin(), targets.end()}});
  return {.path = "matrix", .label = "y", .in_memory = std::move(columns)};
}

/// A row for each round: its number, loss, accuracy and seconds.
inline arma::mat history_matrix(const run_result& result) {
  arma::mat rows(result.per_round.size(), 4);
  for (std::size_t i = 0; i < rows.n_rows; ++i) {
    const auto& r = result.per_round[i];
    rows.row(i) = arma::rowvec{static_cast<double>(r.round), r.loss, r.accuracy, r.seconds};
  }
  return rows;
}

}  // namespace starling
