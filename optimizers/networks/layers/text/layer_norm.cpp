#include "optimizers/networks/layers/text/layer_norm.hpp"

#include <algorithm>

#include "optimizers/core/layers/example_gradients.hpp"
#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

std::vector<parameter_block> layer_norm::layout() const {
  return {{"scale", 0, {shape_.channels}}, {"shift", shape_.channels, {shape_.channels}}};
}

void layer_norm::initialise(std::span<float> parameters,
                            messages::random_source& /*random*/) const {
  std::ranges::fill(parameters.first(shape_.channels), 1.0F);
  std::ranges::fill(parameters.subspan(shape_.channels), 0.0F);
}

void layer_norm::forward(const step& s) const {
  kernels::normalise_rows(s.inputs, s.examples * shape_.pixels(), shape_.channels, s.parameters,
                          s.parameters + shape_.channels, s.kept, s.outputs);
}

void layer_norm::backward(const step& s, const step_back& d) const {
  if (d.per_example != nullptr) return d.per_example->record_each(*this, shape_.size(), s, d);
  kernels::normalise_rows_back(s.inputs, s.examples * shape_.pixels(), shape_.channels,
                               s.parameters, s.kept, d.output_deltas, d.gradient, d.input_deltas);
}

}  // namespace starling::optimizers
