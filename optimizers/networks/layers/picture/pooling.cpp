#include "optimizers/networks/layers/picture/pooling.hpp"

#include <algorithm>

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

std::string max_pooling::name() const {
  return "max_pool " + std::to_string(side_);
}

kernels::pool max_pooling::squares() const {
  const auto out = outputs();
  return {side_, out.height, out.width, inputs_.channels, inputs_.width * inputs_.channels};
}

void max_pooling::forward(const step& s) const {
  const std::size_t size = outputs().size();
  for (std::size_t i = 0; i < s.examples; ++i) {
    kernels::take_largest(squares(), s.inputs + i * inputs_.size(), s.outputs + i * size);
  }
}

void max_pooling::backward(const step& s, const step_back& d) const {
  if (d.input_deltas == nullptr) return;
  const auto out = outputs();
  if (out.height * side_ != inputs_.height || out.width * side_ != inputs_.width) {
    std::fill_n(d.input_deltas, s.examples * inputs_.size(), 0.0F);
  }
  for (std::size_t i = 0; i < s.examples; ++i) {
    const std::size_t in = i * inputs_.size();
    const std::size_t at = i * out.size();
    kernels::give_to_largest(squares(), s.inputs + in, s.outputs + at, d.output_deltas + at,
                             d.input_deltas + in);
  }
}

void mean_pooling::forward(const step& s) const {
  const std::size_t c = inputs_.channels;
  const auto pixels = static_cast<float>(inputs_.pixels());
  std::fill_n(s.outputs, s.examples * c, 0.0F);
  for (std::size_t i = 0; i < s.examples; ++i) {
    float* const to = s.outputs + i * c;
    kernels::add_rows(s.inputs + i * inputs_.size(), inputs_.pixels(), c, to);
    for (std::size_t k = 0; k < c; ++k) to[k] /= pixels;
  }
}

void mean_pooling::backward(const step& s, const step_back& d) const {
  if (d.input_deltas == nullptr) return;
  const std::size_t c = inputs_.channels;
  const float share = 1 / static_cast<float>(inputs_.pixels());
  float* to = d.input_deltas;
  for (std::size_t i = 0; i < s.examples; ++i) {
    const float* const deltas = d.output_deltas + i * c;
    for (std::size_t p = 0; p < inputs_.pixels(); ++p, to += c) {
      for (std::size_t k = 0; k < c; ++k) to[k] = deltas[k] * share;
    }
  }
}

}  // namespace starling::optimizers
