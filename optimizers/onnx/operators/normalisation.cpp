#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>

#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/reductions.hpp"
#include "optimizers/onnx/operators/shapes.hpp"

namespace starling::optimizers {

namespace {

/// Numbers that stand together get mean 0 and deviation 1.
void normalise(std::span<float> all, float epsilon) {
  const auto count = static_cast<double>(all.size());
  const double mean = std::accumulate(all.begin(), all.end(), 0.0) / count;
  double spread = 0;
  for (const float x : all) spread += std::pow(static_cast<double>(x) - mean, 2);
  const double factor = 1 / std::sqrt(spread / count + static_cast<double>(epsilon));
  for (float& x : all) x = static_cast<float>((static_cast<double>(x) - mean) * factor);
}

/// x scale + shift, by channel, the second axis.
void scale(onnx_tensor& x, const onnx_tensor& by, const onnx_tensor& shift) {
  if (x.shape.size() < 2) throw std::runtime_error("a normalisation without channels");
  const auto channels = static_cast<std::size_t>(x.shape[1]);
  if (by.size() != channels || shift.size() != channels) {
    throw std::runtime_error("a normalisation for other channels");
  }
  const std::size_t each = strides_of(x.shape)[1];
  for (std::size_t i = 0; i < x.size(); ++i) {
    const std::size_t c = i / each % channels;
    x.numbers[i] = x.numbers[i] * by.numbers[c] + shift.numbers[c];
  }
}

onnx_tensor batch_normalisation(const onnx_call& c) {
  onnx_tensor by = c.reals(1), shift = c.reals(2);
  const auto& mean = c.reals(3).numbers;
  const auto& variance = c.reals(4).numbers;
  if (c.whole("training_mode", 0) != 0) throw std::runtime_error("BatchNormalization is learning");
  if (mean.size() != by.size() || variance.size() != by.size() || shift.size() != by.size()) {
    throw std::runtime_error("a normalisation for other channels");
  }
  for (std::size_t i = 0; i < by.size(); ++i) {
    by.numbers[i] /= std::sqrt(variance[i] + c.real("epsilon", 1e-5F));
    shift.numbers[i] -= mean[i] * by.numbers[i];
  }
  onnx_tensor out = c.reals(0);
  scale(out, by, shift);
  return out;
}

onnx_tensor instance_normalisation(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  if (out.shape.size() < 3) throw std::runtime_error("InstanceNormalization: no pictures");
  const std::size_t each = strides_of(out.shape)[1];
  for (std::size_t at = 0; at < out.size(); at += each) {
    normalise(std::span(out.numbers).subspan(at, each), c.real("epsilon", 1e-5F));
  }
  scale(out, c.reals(1), c.reals(2));
  return out;
}

onnx_tensor layer_normalisation(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  const std::size_t axis = axis_of(c.whole("axis", -1), out.shape.size());
  const std::size_t each = strides_of(out.shape)[axis] * static_cast<std::size_t>(out.shape[axis]);
  for (std::size_t at = 0; each > 0 && at < out.size(); at += each) {
    normalise(std::span(out.numbers).subspan(at, each), c.real("epsilon", 1e-5F));
  }
  const onnx_tensor by = expanded(c.reals(1), common_shape(c.at(1).shape, out.shape));
  for (std::size_t i = 0; i < out.size(); ++i) out.numbers[i] *= by.numbers[i];
  if (!c.has(2)) return out;
  const onnx_tensor shift = expanded(c.reals(2), common_shape(c.at(2).shape, out.shape));
  for (std::size_t i = 0; i < out.size(); ++i) out.numbers[i] += shift.numbers[i];
  return out;
}

template <bool Logarithm>
onnx_tensor softmax(const onnx_call& c) {
  onnx_tensor out = c.reals(0);
  const bool older = c.version < 13;  // then all axes from this one on were one
  const std::size_t axis = axis_of(c.whole("axis", older ? 1 : -1), out.shape.size());
  const std::size_t apart = older ? 1 : strides_of(out.shape)[axis];
  const std::size_t count =
      strides_of(out.shape)[axis] * static_cast<std::size_t>(out.shape[axis]) / apart;
  for (std::size_t first = 0; count > 0 && first < out.size(); first += count * apart) {
    for (std::size_t k = first; k < first + apart; ++k) {
      const auto at = [&](std::size_t i) -> float& { return out.numbers[k + i * apart]; };
      float most = at(0);
      for (std::size_t i = 1; i < count; ++i) most = std::max(most, at(i));
      double sum = 0;
      for (std::size_t i = 0; i < count; ++i) {
        at(i) = Logarithm ? at(i) - most : std::exp(at(i) - most);
        sum += static_cast<double>(Logarithm ? std::exp(at(i)) : at(i));
      }
      const auto total = static_cast<float>(Logarithm ? std::log(sum) : sum);
      for (std::size_t i = 0; i < count; ++i) at(i) = Logarithm ? at(i) - total : at(i) / total;
    }
  }
  return out;
}

onnx_tensor reduce_mean(const onnx_call& c) {
  const onnx_tensor& from = c.at(0).exact == onnx_element::float64 ? c.at(0) : c.reals(0);
  const auto leaves = reduced_axes(c);
  onnx_tensor out = summed(from, leaves);
  const float share = static_cast<float>(out.size()) / static_cast<float>(from.size());
  for (float& x : out.numbers) x *= share;
  for (double& x : out.doubles)
    x /= static_cast<double>(from.size()) / static_cast<double>(out.size());
  if (c.whole("keepdims", 1) != 0) return out;
  onnx_shape shape;
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    if (!leaves[i]) shape.push_back(from.shape[i]);
  }
  out.shape = shape;
  return out;
}

}  // namespace

onnx_table normalisation_operations() {
  return {{"BatchNormalization", batch_normalisation},
          {"InstanceNormalization", instance_normalisation},
          {"LayerNormalization", layer_normalisation},
          {"Softmax", softmax<false>},
          {"LogSoftmax", softmax<true>},
          {"ReduceMean", reduce_mean}};
}

}  // namespace starling::optimizers
