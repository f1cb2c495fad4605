#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace starling::optimizers {

/// A named part of the flat parameter vector, for whoever exports or prints it.
struct parameter_block {
  std::string name;                ///< "layers.0.weight", "layers.0.bias".
  std::size_t offset = 0;          ///< Where it begins among the d parameters.
  std::vector<std::size_t> shape;  ///< Row-major; a weight is {outputs, inputs}, a bias {outputs}.
  /// It follows what is seen, not the loss: its "gradient" is how far it is from what a batch has
  /// shown.
  bool observed = false;

  /// How many numbers it has.
  [[nodiscard]] std::size_t size() const {
    std::size_t all = 1;
    for (const std::size_t extent : shape) all *= extent;
    return all;
  }
};

}  // namespace starling::optimizers
