#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/inference/predictions.hpp"

namespace starling::optimizers {

/// The most that the rows of one request may expand to: rows × the model's inputs, rows × columns,
/// and bytes of JSON Lines.
inline constexpr std::size_t request_size_max = std::size_t{1} << 26U;

/// Answers `{"inputs": [ROW, …], "columns": [NAME, …], "site": NAME}`; only `inputs` is required.
/// All rows have the first of these forms that fits:
///
/// - objects, whose keys are column names;
/// - arrays of the values of `columns`;
/// - arrays of one number for each encoded input of the model, as in an .npy file;
/// - arrays of one value for each column that the model reads, in its order. A remark names it;
/// - texts, for a model that classifies them.
///
/// `null` is a missing value. Errors: one sentence with the field, the row and what is accepted.
messages::result<predictions, std::string> predict_request(const trained_model& model,
                                                           std::string_view json);

}  // namespace starling::optimizers
