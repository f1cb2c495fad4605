#pragma once

#include <string>
#include <vector>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

/// What a model says of examples, in their order.
struct predictions {
  std::string target;                ///< What is predicted; empty: it has no name.
  std::vector<std::string> classes;  ///< Shape: outputs; empty: a number is predicted.
  /// Shape: examples; the number of the likeliest class, or a number in the target's own unit.
  std::vector<float> answers;
  std::vector<float> probabilities;  ///< Shape: examples × classes; empty: the model gives none.
  std::vector<std::string> files{};  ///< Shape: examples, where each is a file of its own.
  /// Reasons to doubt the answers, such as inputs far outside the training range.
  std::vector<std::string> warnings{};
  std::vector<std::string> remarks{};  ///< What was assumed in reading a file.
  /// Numbers in `answers` for each example. Above 1 only for a policy's continuous actions.
  std::size_t width = 1;
  std::string files_name = "file";  ///< The heading of `files`, which may also be the ids of rows.
};
predictions predict(const trained_model& model, const dataset& examples);

/// A header, then a line for each example: [file,]predicted,p_CLASS,p_CLASS …
std::string to_csv(const predictions& said);
/// {"target", "classes", "rows": [{"file", "predicted", "probabilities"}]}, a line for each
/// example; and "warnings" and "remarks" where there are any.
std::string to_json(const predictions& said);

}  // namespace starling::optimizers
