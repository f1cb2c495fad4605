#pragma once

#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/networks/layers/picture/convolution.hpp"

// The backward pass of a convolution without groups, skipping deltas that are zero. Below a max
// pooling of 2 × 2 pixels, at least three in four are. Finite results have the dense pass's bits.

namespace starling::optimizers {

struct sparse_backward {
  convolution::options options;
  layer_shape inputs;
  layer_shape outputs;

  /// Whether both gradients are faster this way, judging by the first example.
  [[nodiscard]] bool pays(const float* output_deltas) const;
  /// Whether the input deltas are, even of dense deltas: the dense pass fills a stride with zeros.
  [[nodiscard]] bool pays_for_inputs() const;
  /// Sets the input deltas and adds to the weights' gradient, each unless it is null.
  void run(const layer::step& s, const layer::step_back& d) const;
  /// Adds one example's gradient of the weights, with one row for each filter.
  void add_transposed_gradient(const kernels::windows& image, const float* output_deltas,
                               float* gradient) const;
};

}  // namespace starling::optimizers
