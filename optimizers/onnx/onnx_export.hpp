#pragma once

#include <string>

#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::optimizers {

/// The model as a file of ONNX (operators 17) for whoever wants to ask it elsewhere.
///
/// Its input `inputs` has the examples as they were before learning scaled them: examples ×
/// features, or the tokens of a text, int64. It says `probabilities` (examples × classes; of a text
/// at each place those of the next token), or a `value` for each example, in the target's own unit.
/// The graph applies the unit factors of `site` (empty: the default ones), fills missing numbers
/// and scales. Names, the training range, the factors of all sites and a hash are in the metadata.
///
/// Errors: one sentence where the model has parts that ONNX has not, or more than 2 GB.
messages::result<std::string, std::string> to_onnx(const trained_model& model,
                                                   const std::string& site = {});

}  // namespace starling::optimizers
