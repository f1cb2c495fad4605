#pragma once

#include <filesystem>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

/// Reads the external tensors of the ONNX file `model`. A model may come from anywhere, so only
/// regular files in its own folder or below are opened, also after symbolic links are resolved; and
/// its tensors together may not read more than four times the size of a file.
onnx_data_reader external_data_of(const std::filesystem::path& model);

/// Returns the files that hold the external tensors of `model`, as paths that begin with its
/// folder. Where the model cannot be read to its end, these are the files that were read before.
std::vector<std::filesystem::path> external_data_files(const std::filesystem::path& model);

}  // namespace starling::optimizers
