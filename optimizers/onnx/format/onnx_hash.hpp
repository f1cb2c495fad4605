#pragma once

#include <string>

#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

/// The bytes of an ONNX file with one more metadata entry, `starling_hash`: BLAKE2b-256 of its
/// nodes, constants, ports and other metadata. Saving the file again unchanged keeps it valid.
std::string with_onnx_hash(std::string bytes);

/// Whether the file has a `starling_hash` that does not match. Files of other programs have none.
bool contradicts_its_hash(const onnx_file& file);

}  // namespace starling::optimizers
