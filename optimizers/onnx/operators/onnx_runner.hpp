#pragma once

#include <map>
#include <string>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"
#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/shortcuts.hpp"

namespace starling::optimizers {

/// Computes what a file of ONNX describes, in 32-bit floats. Thread-safe.
class onnx_runner {
 public:
  /// Throws: std::runtime_error where it has operators that are not known, with their names.
  explicit onnx_runner(onnx_file file);

  /// Returns the outputs in their order. Throws: std::runtime_error where inputs do not fit.
  [[nodiscard]] std::vector<onnx_tensor> run(std::map<std::string, onnx_tensor> inputs) const;
  /// Constants may have lost their numbers.
  [[nodiscard]] const onnx_file& file() const { return file_; }

 private:
  onnx_file file_;
  std::vector<onnx_shortcut> shortcuts_;
};

}  // namespace starling::optimizers
