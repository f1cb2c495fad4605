#include "optimizers/networks/layers/text/attention.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/kernels/products/triangular_products.hpp"
#include "optimizers/core/kernels/products/weight_products.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

using kernels::affine_map;
using kernels::matrix;

/// What is kept of all examples, one array after the other.
struct attention::parts {
  float* asked;     ///< Queries, keys and values. Shape: examples × places × 3 channels.
  float* shares;    ///< Who takes how much of whom. Shape: examples × heads × places × places.
  float* gathered;  ///< Shape: examples × places × channels.
};

/// One head of one example.
struct attention::head {
  matrix queries, keys, values;
  float* shares;
  float* gathered;  ///< In rows of all channels.
};

std::vector<parameter_block> attention::layout() const {
  const std::size_t c = shape_.channels;
  return {{"asked.weight", 0, {c, 3 * c}},
          {"asked.bias", 3 * c * c, {3 * c}},
          {"outputs.weight", 3 * c * c + 3 * c, {c, c}},
          {"outputs.bias", 4 * c * c + 3 * c, {c}}};
}

std::size_t attention::kept() const {
  return 4 * shape_.size() + heads_ * shape_.pixels() * shape_.pixels();
}

double attention::flops() const {
  const auto places = static_cast<double>(shape_.pixels());
  const auto channels = static_cast<double>(shape_.channels);
  return 8 * places * channels * channels + 4 * places * places * channels;
}

void attention::initialise(std::span<float> parameters, messages::random_source& random) const {
  const double deviation = std::sqrt(1 / static_cast<double>(shape_.channels));
  for (const auto& block : layout()) {
    const bool weight = block.shape.size() == 2;
    for (float& w : parameters.subspan(block.offset, block.size())) {
      w = weight ? static_cast<float>(deviation * random.normal()) : 0;
    }
  }
}

attention::parts attention::parts_of(const step& s) const {
  const std::size_t size = s.examples * shape_.size();
  const std::size_t shares = s.examples * heads_ * shape_.pixels() * shape_.pixels();
  return {s.kept, s.kept + 3 * size, s.kept + 3 * size + shares};
}

void attention::attend(const head& h, arena& scratch) const {
  const arena::scope until_return(scratch);
  const std::size_t places = h.keys.rows;
  const std::size_t width = h.keys.columns;
  const kernels::triangular_products causal(places, width, scratch.take(2 * places * width));
  causal.dot_rows(h.queries, h.keys, h.shares);
  kernels::causal_softmax(h.shares, places, 1 / std::sqrt(static_cast<float>(width)));
  causal.multiply(h.shares, h.values, h.gathered, shape_.channels);
}

void attention::forward(const step& s) const {
  const std::size_t c = shape_.channels;
  const std::size_t places = shape_.pixels();
  const std::size_t width = c / heads_;
  const auto all = parts_of(s);
  const float* const outputs = s.parameters + 3 * c * c + 3 * c;
  affine_map(s.products, {s.examples * places, c, 3 * c}, s.parameters)
      .forward(s.inputs, all.asked);
  for (std::size_t i = 0; i < s.examples; ++i) {
    for (std::size_t k = 0; k < heads_; ++k) {
      const float* const first = all.asked + i * places * 3 * c + k * width;
      attend({{first, places, width, 3 * c},
              {first + c, places, width, 3 * c},
              {first + 2 * c, places, width, 3 * c},
              all.shares + (i * heads_ + k) * places * places,
              all.gathered + i * places * c + k * width},
             *s.scratch);
    }
  }
  affine_map(s.products, {s.examples * places, c, c}, outputs).forward(all.gathered, s.outputs);
}

/// `deltas`: by what the head gathered; `to`: by its queries, keys and values; in wide rows both.
void attention::attend_back(const head& h, const float* deltas, float* to, arena& scratch) const {
  const arena::scope until_return(scratch);
  const std::size_t places = h.keys.rows;
  const std::size_t width = h.keys.columns;
  const std::size_t wide = 3 * shape_.channels;
  const kernels::triangular_products causal(places, width, scratch.take(2 * places * width));
  float* const shares = scratch.take(places * places);
  const matrix own{deltas, places, width, shape_.channels};
  causal.multiply_transposed(h.shares, own, to + 2 * shape_.channels, wide);
  causal.dot_rows(own, h.values, shares);
  kernels::causal_softmax_back(h.shares, places, 1 / std::sqrt(static_cast<float>(width)), shares);
  causal.multiply(shares, h.keys, to, wide);
  causal.multiply_transposed(shares, h.queries, to + shape_.channels, wide);
}

void attention::backward(const step& s, const step_back& d) const {
  const arena::scope until_return(*s.scratch);
  const std::size_t c = shape_.channels;
  const std::size_t places = shape_.pixels();
  const std::size_t rows = s.examples * places;
  const std::size_t width = c / heads_;
  const auto all = parts_of(s);
  const std::size_t outputs = 3 * c * c + 3 * c;
  float* const gathered = s.scratch->take(rows * c);
  affine_map(s.products, {rows, c, c}, s.parameters + outputs)
      .backward(all.gathered, d.output_deltas, d.gradient + outputs, gathered);

  float* const asked = s.scratch->take(rows * 3 * c);
  for (std::size_t i = 0; i < s.examples; ++i) {
    for (std::size_t k = 0; k < heads_; ++k) {
      const std::size_t at = i * places * 3 * c + k * width;
      const float* const first = all.asked + at;
      attend_back({{first, places, width, 3 * c},
                   {first + c, places, width, 3 * c},
                   {first + 2 * c, places, width, 3 * c},
                   all.shares + (i * heads_ + k) * places * places,
                   nullptr},
                  gathered + i * places * c + k * width, asked + at, *s.scratch);
    }
  }
  affine_map(s.products, {rows, c, 3 * c}, s.parameters)
      .backward(s.inputs, asked, d.gradient, d.input_deltas);
}

}  // namespace starling::optimizers
