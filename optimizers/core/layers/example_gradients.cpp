#include "optimizers/core/layers/example_gradients.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "messages/instruction_sets.hpp"
#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

namespace {

arena& example_gradient_memory() {
  thread_local arena memory;
  return memory;
}

STARLING_EACH_SET double squared_norm_in_double(const float* values, std::size_t size) {
  constexpr std::size_t lanes = 32;  // independent sums, which the compiler may vectorise
  double sums[lanes] = {};
  std::size_t i = 0;
  for (; i + lanes <= size; i += lanes) {
    for (std::size_t k = 0; k < lanes; ++k) {
      const auto value = static_cast<double>(values[i + k]);
      sums[k] += value * value;
    }
  }
  for (std::size_t k = 0; i + k < size; ++k) {
    const auto value = static_cast<double>(values[i + k]);
    sums[k] += value * value;
  }
  for (std::size_t k = 0; k < 8; ++k) sums[k] += sums[k + 8] + (sums[k + 16] + sums[k + 24]);
  return (sums[0] + sums[1]) + (sums[2] + sums[3]) + ((sums[4] + sums[5]) + (sums[6] + sums[7]));
}

STARLING_EACH_SET void add_scaled_gradient(float factor, const float* values, std::size_t size,
                                           float* __restrict sum) {
  for (std::size_t i = 0; i < size; ++i) sum[i] += factor * values[i];
}

/// Returns 0 for a non-finite norm, and for a factor so small that a float would round it coarsely.
float clipping_factor(double squared_norm, double norm_max) {
  if (!std::isfinite(squared_norm)) return 0;
  const double norm = std::sqrt(squared_norm);
  if (norm <= norm_max) return 1;
  const auto factor = static_cast<float>(norm_max / norm);
  return factor < std::numeric_limits<float>::min() ? 0 : factor;
}

}  // namespace

example_gradients::example_gradients(std::size_t examples, const clipping& how,
                                     std::span<float> sum)
    : how_(how),
      sum_(sum),
      memory_(example_gradient_memory()),
      lifetime_(memory_),
      squared_norms_(examples) {}

float* example_gradients::allocate(std::size_t size) {
  return memory_.take(size);
}

float* example_gradients::copy(const float* values, std::size_t size) {
  float* const out = allocate(size);
  std::copy_n(values, size, out);
  return out;
}

bool example_gradients::is_trainable(const float* target) const {
  const auto offset = static_cast<std::size_t>(target - sum_.data());
  return how_.trainable.empty() || std::ranges::any_of(how_.trainable, [=](parameter_range range) {
           return offset >= range.offset && offset < range.offset + range.size;
         });
}

void example_gradients::record_dense(const dense_shape& shape, const float* deltas,
                                     const float* inputs, float* target) {
  float* const bias = target + shape.inputs * shape.outputs;
  const bool trains_weight = is_trainable(target);
  const bool trains_bias = is_trainable(bias);
  if (!trains_weight && !trains_bias) return;
  for (std::size_t i = 0; i < shape.examples; ++i) {
    double of_inputs = trains_bias ? 1 : 0;
    if (trains_weight) of_inputs += squared_norm_in_double(inputs + i * shape.inputs, shape.inputs);
    squared_norms_[i] +=
        of_inputs * squared_norm_in_double(deltas + i * shape.outputs, shape.outputs);
  }
  dense_.push_back({.shape = shape,
                    .deltas = copy(deltas, shape.examples * shape.outputs),
                    .inputs = inputs,
                    .weight = trains_weight ? target : nullptr,
                    .bias = trains_bias ? bias : nullptr});
}

void example_gradients::record(const block& gradients) {
  if (!is_trainable(gradients.target)) return;
  for (std::size_t i = 0; i < squared_norms_.size(); ++i) {
    squared_norms_[i] +=
        squared_norm_in_double(gradients.first + i * gradients.stride, gradients.size);
  }
  blocks_.push_back(gradients);
}

void example_gradients::record_each(const layer& what, std::size_t inputs, const layer::step& s,
                                    const layer::step_back& d) {
  const std::size_t dimension = what.dimension();
  const std::size_t outputs = what.outputs().size();
  float* const gradients = allocate(s.examples * dimension);
  for (std::size_t i = 0; i < s.examples; ++i) {
    layer::step one = s;
    one.examples = 1;
    one.inputs += i * inputs;
    one.outputs += i * outputs;
    one.kept += i * what.kept();
    if (one.example_seeds != nullptr) one.example_seeds += i;
    float* const below = d.input_deltas == nullptr ? nullptr : d.input_deltas + i * inputs;
    std::fill_n(gradients + i * dimension, dimension, 0.0F);
    what.backward(one, {d.output_deltas + i * outputs, below, gradients + i * dimension});
  }
  for (const auto& part : what.layout()) {
    record({gradients + part.offset, part.size(), dimension, d.gradient + part.offset});
  }
}

void example_gradients::add_to_sum() {
  const std::span factors(allocate(squared_norms_.size()), squared_norms_.size());
  for (std::size_t i = 0; i < factors.size(); ++i) {
    factors[i] = clipping_factor(squared_norms_[i], how_.norm);
  }
  for (const dense_record& one : dense_) add(one, factors);
  for (const block& one : blocks_) add(one, factors);
}

void example_gradients::add(const dense_record& one, std::span<const float> factors) {
  const dense_shape& shape = one.shape;
  float* cleaned = nullptr;  // 0 × NaN is NaN, so a dropped example's inputs are cleared as well
  for (std::size_t i = 0; i < shape.examples; ++i) {
    const std::span deltas(one.deltas + i * shape.outputs, shape.outputs);
    const float factor = factors[i];
    if (factor != 0) {
      for (float& delta : deltas) delta *= factor;
      continue;
    }
    std::ranges::fill(deltas, 0.0F);
    if (cleaned == nullptr) cleaned = copy(one.inputs, shape.examples * shape.inputs);
    std::fill_n(cleaned + i * shape.inputs, shape.inputs, 0.0F);
  }
  const float* const inputs = cleaned == nullptr ? one.inputs : cleaned;
  if (one.weight != nullptr) add_weight_gradient(shape, 1, one.deltas, inputs, 1, one.weight);
  if (one.bias != nullptr) kernels::add_rows(one.deltas, shape.examples, shape.outputs, one.bias);
}

void example_gradients::add(const block& one, std::span<const float> factors) {
  const std::size_t rows = one.transposed_rows;
  float* const sum = rows == 0 ? one.target : allocate(one.size);
  if (rows != 0) kernels::transpose({one.target, one.size / rows, rows, rows}, sum);
  for (std::size_t i = 0; i < factors.size(); ++i) {
    if (factors[i] != 0) add_scaled_gradient(factors[i], one.first + i * one.stride, one.size, sum);
  }
  if (rows != 0) kernels::transpose({sum, rows, one.size / rows, one.size / rows}, one.target);
}

}  // namespace starling::optimizers
