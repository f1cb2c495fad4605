#include "optimizers/networks/layers/text/linear.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/kernels/products/weight_products.hpp"

namespace starling::optimizers {

std::vector<parameter_block> linear::layout() const {
  return {{"weight", 0, {inputs_.channels, units_}}, {"bias", inputs_.channels * units_, {units_}}};
}

double linear::flops() const {
  return 2 * static_cast<double>(inputs_.size()) * static_cast<double>(units_);
}

void linear::initialise(std::span<float> parameters, messages::random_source& random) const {
  const std::size_t weights = inputs_.channels * units_;
  const double deviation = std::sqrt(1 / static_cast<double>(inputs_.channels));
  for (float& w : parameters.first(weights)) w = static_cast<float>(deviation * random.normal());
  std::ranges::fill(parameters.subspan(weights), 0.0F);
}

void linear::forward(const step& s) const {
  const dense_shape shape{s.examples * inputs_.pixels(), inputs_.channels, units_};
  kernels::affine_map(s.products, shape, s.parameters).forward(s.inputs, s.outputs);
}

void linear::backward(const step& s, const step_back& d) const {
  const dense_shape shape{s.examples * inputs_.pixels(), inputs_.channels, units_};
  kernels::affine_map(s.products, shape, s.parameters)
      .backward(s.inputs, d.output_deltas, d.gradient, d.input_deltas);
}

}  // namespace starling::optimizers
