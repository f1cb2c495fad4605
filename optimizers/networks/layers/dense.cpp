#include "optimizers/networks/layers/dense.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/core/layers/example_gradients.hpp"

namespace starling::optimizers {

dense::dense(std::size_t units, layer_shape inputs) : units_(units), inputs_(inputs.size()) {}

std::vector<parameter_block> dense::layout() const {
  return {{"weight", 0, {units_, inputs_}}, {"bias", units_ * inputs_, {units_}}};
}

void dense::initialise(std::span<float> parameters, messages::random_source& random) const {
  const double deviation = std::sqrt(2 / static_cast<double>(inputs_));
  for (float& w : parameters.first(units_ * inputs_)) {
    w = static_cast<float>(deviation * random.normal());
  }
  std::ranges::fill(parameters.subspan(units_ * inputs_), 0.0F);
}

void dense::forward(const step& s) const {
  for (std::size_t i = 0; i < s.examples; ++i) {
    std::copy_n(s.parameters + units_ * inputs_, units_, s.outputs + i * units_);
  }
  add_layer_outputs({s.examples, inputs_, units_}, s.inputs, s.parameters, s.outputs);
}

void dense::backward(const step& s, const step_back& d) const {
  const dense_shape shape{s.examples, inputs_, units_};
  if (d.input_deltas != nullptr) {
    layer_input_deltas(shape, d.output_deltas, s.parameters, d.input_deltas);
  }
  if (d.per_example != nullptr) {
    const float* const inputs = d.per_example->copy(s.inputs, s.examples * inputs_);
    return d.per_example->record_dense(shape, d.output_deltas, inputs, d.gradient);
  }
  add_weight_gradient(shape, 1, d.output_deltas, s.inputs, 1, d.gradient);
  kernels::add_rows(d.output_deltas, s.examples, units_, d.gradient + units_ * inputs_);
}

}  // namespace starling::optimizers
