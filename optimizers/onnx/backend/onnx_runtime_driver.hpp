#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

/// Returns a model's first output. Thread-safe. Throws: std::runtime_error.
using onnx_function = std::function<onnx_tensor(std::map<std::string, onnx_tensor>)>;

/// Whether the variable STARLING_ONNXRUNTIME asks for ONNX Runtime for every model.
bool prefers_onnx_runtime();

/// Loads the library, and the model with the inputs and outputs of `outline`.
/// Throws: std::runtime_error, which says how to get the library if that is missing.
/// `adds_output`: the outline's first output is none of the file's.
onnx_function open_with_onnx_runtime(const std::filesystem::path& model, const onnx_file& outline,
                                     bool adds_output = false);

}  // namespace starling::optimizers
