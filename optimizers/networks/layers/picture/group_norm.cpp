#include "optimizers/networks/layers/picture/group_norm.hpp"

#include <algorithm>
#include <cmath>

#include "messages/instruction_sets.hpp"
#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/core/layers/example_gradients.hpp"

namespace starling::optimizers {

namespace {

constexpr double epsilon = 1e-5;  // keeps the division finite where all are equal

STARLING_EACH_SET void add_squares(const float* x, std::size_t pixels, std::size_t channels,
                                   const float* mean, float* __restrict sums) {
  for (std::size_t p = 0; p < pixels; ++p, x += channels) {
    for (std::size_t c = 0; c < channels; ++c) {
      const float away = x[c] - mean[c];
      sums[c] += away * away;
    }
  }
}

STARLING_EACH_SET void scale_channels(const float* x, std::size_t pixels, std::size_t channels,
                                      const float* slope, const float* start, float* __restrict y) {
  for (std::size_t p = 0; p < pixels; ++p, x += channels, y += channels) {
    for (std::size_t c = 0; c < channels; ++c) y[c] = x[c] * slope[c] + start[c];
  }
}

STARLING_EACH_SET void add_products(const float* x, const float* deltas, std::size_t pixels,
                                    std::size_t channels, const float* mean, float* __restrict sums,
                                    float* __restrict products) {
  for (std::size_t p = 0; p < pixels; ++p, x += channels, deltas += channels) {
    for (std::size_t c = 0; c < channels; ++c) {
      sums[c] += deltas[c];
      products[c] += deltas[c] * (x[c] - mean[c]);
    }
  }
}

STARLING_EACH_SET void combine(const float* x, const float* deltas, std::size_t pixels,
                               std::size_t channels, const float* of_input, const float* of_delta,
                               const float* start, float* __restrict to) {
  for (std::size_t p = 0; p < pixels; ++p, x += channels, deltas += channels, to += channels) {
    for (std::size_t c = 0; c < channels; ++c) {
      to[c] = x[c] * of_input[c] + deltas[c] * of_delta[c] + start[c];
    }
  }
}

/// Each group's sum in place of each of its channels' own.
void share_in_groups(std::size_t groups, std::size_t channels, float* sums) {
  const std::size_t size = channels / groups;
  for (std::size_t g = 0; g < groups; ++g) {
    float* const first = sums + g * size;
    double all = 0;
    for (std::size_t c = 0; c < size; ++c) all += static_cast<double>(first[c]);
    std::fill_n(first, size, static_cast<float>(all));
  }
}

}  // namespace

std::vector<parameter_block> group_norm::layout() const {
  return {{"scale", 0, {shape_.channels}}, {"shift", shape_.channels, {shape_.channels}}};
}

void group_norm::initialise(std::span<float> parameters,
                            messages::random_source& /*random*/) const {
  std::ranges::fill(parameters.first(shape_.channels), 1.0F);
  std::ranges::fill(parameters.subspan(shape_.channels), 0.0F);
}

/// Keeps of each channel the mean and one over the deviation of its group.
void group_norm::forward(const step& s) const {
  const std::size_t n = shape_.channels;
  const auto numbers = static_cast<float>(shape_.size()) / static_cast<float>(groups_);
  const float* const scale = s.parameters;
  const float* const shift = s.parameters + n;
  const arena::scope until_return(*s.scratch);
  float* const slope = s.scratch->take(n);
  float* const start = s.scratch->take(n);
  for (std::size_t i = 0; i < s.examples; ++i) {
    const float* const x = s.inputs + i * shape_.size();
    float* const y = s.outputs + i * shape_.size();
    float* const mean = s.kept + i * kept();
    float* const factor = mean + n;
    std::fill_n(mean, 2 * n, 0.0F);
    kernels::add_rows(x, shape_.pixels(), n, mean);
    share_in_groups(groups_, n, mean);
    for (std::size_t c = 0; c < n; ++c) mean[c] /= numbers;
    add_squares(x, shape_.pixels(), n, mean, factor);
    share_in_groups(groups_, n, factor);
    for (std::size_t c = 0; c < n; ++c) {
      factor[c] =
          static_cast<float>(1 / std::sqrt(static_cast<double>(factor[c] / numbers) + epsilon));
    }
    for (std::size_t c = 0; c < n; ++c) slope[c] = factor[c] * scale[c];
    for (std::size_t c = 0; c < n; ++c) start[c] = shift[c] - mean[c] * slope[c];
    scale_channels(x, shape_.pixels(), n, slope, start, y);
  }
}

/// With z the normalised input and e the delta times the scale, over a group:
/// dx = factor (e - mean(e) - z mean(e z)).
void group_norm::backward(const step& s, const step_back& d) const {
  if (d.per_example != nullptr) return d.per_example->record_each(*this, shape_.size(), s, d);
  const arena::scope until_return(*s.scratch);
  const std::size_t n = shape_.channels;
  const auto numbers = static_cast<float>(shape_.size()) / static_cast<float>(groups_);
  float* const sums = s.scratch->take(n);      // of the deltas
  float* const products = s.scratch->take(n);  // of deltas and z
  float* const of_delta = s.scratch->take(n);
  float* const of_input = s.scratch->take(n);
  for (std::size_t i = 0; i < s.examples; ++i) {
    const float* const x = s.inputs + i * shape_.size();
    const float* const deltas = d.output_deltas + i * shape_.size();
    const float* const mean = s.kept + i * kept();
    const float* const factor = mean + n;
    std::fill_n(sums, n, 0.0F);
    std::fill_n(products, n, 0.0F);
    add_products(x, deltas, shape_.pixels(), n, mean, sums, products);
    for (std::size_t c = 0; c < n; ++c) {
      products[c] *= factor[c];
      d.gradient[c] += products[c];
      d.gradient[n + c] += sums[c];
      sums[c] *= s.parameters[c] / numbers;
      products[c] *= s.parameters[c] / numbers;
    }
    if (d.input_deltas == nullptr) continue;
    share_in_groups(groups_, n, sums);
    share_in_groups(groups_, n, products);
    // factor (scale delta - sums - (x - mean) factor products), by what it is of x and of delta.
    for (std::size_t c = 0; c < n; ++c) {
      of_delta[c] = factor[c] * s.parameters[c];
      of_input[c] = -factor[c] * factor[c] * products[c];
      sums[c] = -factor[c] * sums[c] - mean[c] * of_input[c];
    }
    combine(x, deltas, shape_.pixels(), n, of_input, of_delta, sums,
            d.input_deltas + i * shape_.size());
  }
}

}  // namespace starling::optimizers
