#include "optimizers/networks/layers/text/embedding.hpp"

#include <algorithm>

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

std::vector<parameter_block> embedding::layout() const {
  return {{"tokens", 0, {o_.tokens, o_.width}},
          {"places", o_.tokens * o_.width, {places_, o_.width}}};
}

void embedding::initialise(std::span<float> parameters, messages::random_source& random) const {
  for (float& w : parameters) w = static_cast<float>(o_.deviation * random.normal());
}

std::size_t embedding::row_of(float token) const {
  if (!(token >= 0 && token < static_cast<float>(o_.tokens))) return o_.tokens - 1;
  return static_cast<std::size_t>(token);
}

void embedding::forward(const step& s) const {
  const std::size_t width = o_.width;
  float* to = s.outputs;
  for (std::size_t i = 0; i < s.examples * length_; ++i, to += width) {
    const float* const token = s.parameters + row_of(s.inputs[i]) * width;
    const float* const place = s.parameters + (o_.tokens + i % length_) * width;
    for (std::size_t c = 0; c < width; ++c) to[c] = token[c] + place[c];
  }
}

void embedding::backward(const step& s, const step_back& d) const {
  const std::size_t width = o_.width;
  const float* from = d.output_deltas;
  for (std::size_t i = 0; i < s.examples * length_; ++i, from += width) {
    kernels::add_rows(from, 1, width, d.gradient + row_of(s.inputs[i]) * width);
    kernels::add_rows(from, 1, width, d.gradient + (o_.tokens + i % length_) * width);
  }
  if (d.input_deltas != nullptr) std::fill_n(d.input_deltas, s.examples * length_, 0.0F);
}

}  // namespace starling::optimizers
