#pragma once

#include <span>
#include <string>

#include "optimizers/onnx/format/onnx_graph.hpp"

namespace starling::optimizers {

/// A program's own model derives from this too, so that `export` can write it. Preprocessing, the
/// softmax and the target's scaling are added around its nodes.
class onnx_form {
 public:
  virtual ~onnx_form() = default;
  /// Adds nodes that compute examples × outputs (a score for each class, or one number) from
  /// `inputs`, the name of examples × features. Returns the name of the result.
  virtual std::string add_nodes(onnx_graph& graph, const std::string& inputs,
                                std::span<const float> parameters) const = 0;
};

}  // namespace starling::optimizers
