#pragma once

#include <string>
#include <string_view>

#include <filesystem>
#include "messages/types/result.hpp"
#include "optimizers/inference/model/trained_model.hpp"
#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

/// A file of ONNX as a model that can be asked, not trained: one input, of which the first size is
/// the number of examples, and as its first output a number for each class, or one number. Outputs
/// that come from a sigmoid or always sum to 1 are probabilities; others get a softmax.
///
/// Errors: one sentence with the operator, type or shape that is not understood; an exported file
///         that does not match its hash.
messages::result<trained_model, std::string> from_onnx(std::string_view bytes,
                                                       const onnx_data_reader& external = {},
                                                       const std::filesystem::path& path = {});

/// Imports the file at `path`, with its external data. Errors: as above, with the file's name.
messages::result<trained_model, std::string> read_onnx_model(const std::filesystem::path& path);

}  // namespace starling::optimizers
