#include "optimizers/onnx/operators/operation.hpp"
#include "optimizers/onnx/operators/resampling.hpp"

#include <stdexcept>
#include <utility>

namespace starling::optimizers {

namespace {

constexpr std::size_t numbers_max = std::size_t{1} << 30U;

}  // namespace

const onnx_tensor& onnx_call::at(std::size_t i) const {
  if (has(i)) return *inputs[i];
  throw std::runtime_error(node.operation + " lacks its input " + std::to_string(i + 1));
}

const onnx_tensor& onnx_call::reals(std::size_t i) const {
  const auto& one = at(i);
  if (one.element() == onnx_element::float32) return one;
  throw std::runtime_error(node.operation + " is given " +
                           (one.whole ? "whole numbers" : "float64, and takes only float32"));
}

std::int64_t onnx_call::whole(const char* name, std::int64_t usual) const {
  const auto found = node.attributes.find(name);
  return found == node.attributes.end() ? usual : found->second.whole;
}

float onnx_call::real(const char* name, float usual) const {
  const auto found = node.attributes.find(name);
  return found == node.attributes.end() ? usual : found->second.real;
}

std::string onnx_call::text(const char* name, const char* usual) const {
  const auto found = node.attributes.find(name);
  return found == node.attributes.end() ? usual : found->second.text;
}

onnx_shape onnx_call::wholes(const char* name, const onnx_shape& usual) const {
  const auto found = node.attributes.find(name);
  return found == node.attributes.end() ? usual : found->second.wholes;
}

onnx_shape onnx_call::wholes_or_input(const char* name, std::size_t input) const {
  return has(input) ? inputs[input]->wholes : wholes(name);
}

std::size_t axis_of(std::int64_t axis, std::size_t rank) {
  const auto all = static_cast<std::int64_t>(rank);
  if (axis < 0) axis += all;
  if (axis >= 0 && axis < all) return static_cast<std::size_t>(axis);
  throw std::runtime_error("there is no axis " + std::to_string(axis));
}

std::size_t numbers_in(const onnx_shape& shape) {
  std::size_t count = 1;
  for (const auto size : shape) {
    if (size < 0) throw std::runtime_error("a shape has a negative size");
    count *= static_cast<std::size_t>(size);
    if (count > numbers_max || static_cast<std::size_t>(size) > numbers_max) {
      throw std::runtime_error("a tensor would have more than 2^30 numbers");
    }
  }
  return count;
}

onnx_tensor real_tensor(onnx_shape shape) {
  onnx_tensor out;
  out.numbers.resize(numbers_in(shape));
  out.shape = std::move(shape);
  return out;
}

std::vector<std::size_t> strides_of(const onnx_shape& shape) {
  std::vector<std::size_t> out(shape.size());
  std::size_t next = 1;
  for (std::size_t i = shape.size(); i-- > 0; next *= static_cast<std::size_t>(shape[i])) {
    out[i] = next;
  }
  return out;
}

onnx_multi_operation find_multi_operation(const std::string& name) {
  static const onnx_multi_table all = sequence_operations();
  const auto found = all.find(name);
  return found == all.end() ? nullptr : found->second;
}

onnx_operation find_operation(const std::string& name) {
  static const onnx_table all = [] {
    onnx_table joined = elementwise_operations();
    for (auto& more :
         {product_operations(), shape_operations(), indexing_operations(), reduction_operations(),
          picture_operations(), normalisation_operations(), resampling_operations()}) {
      joined.insert(more.begin(), more.end());
    }
    return joined;
  }();
  const auto found = all.find(name);
  return found == all.end() ? nullptr : found->second;
}

}  // namespace starling::optimizers
