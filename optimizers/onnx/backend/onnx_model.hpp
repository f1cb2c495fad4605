#pragma once

#include <memory>
#include <stdexcept>
#include "optimizers/onnx/backend/onnx_runtime_driver.hpp"

namespace starling::optimizers {

/// A model on the built-in evaluator or on ONNX Runtime.
struct onnx_model {
  std::shared_ptr<const onnx_file> file;  ///< Its tensors may be missing.
  onnx_function run;
};

struct altered_onnx_file : std::runtime_error {
  altered_onnx_file()
      : runtime_error(
            "the file is damaged or was edited: it does not match its starling_hash. Export it "
            "again; if the edit is intended, remove starling_hash from its metadata") {}
};

/// Calls `use`, which must try the model once. If the built-in evaluator rejects the model, it
/// calls `use` again with ONNX Runtime. That needs `path`, the file of `bytes`, which may be empty.
/// Throws: std::runtime_error.
void open_onnx_model(std::string_view bytes, const std::filesystem::path& path,
                     const onnx_data_reader& external, const std::function<void(onnx_model)>& use);

}  // namespace starling::optimizers
