#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

using onnx_shape = std::vector<std::int64_t>;

/// A node with what it is computed from.
struct onnx_call {
  const onnx_node& node;
  std::span<const onnx_tensor* const> inputs;  ///< Null: left out.
  std::int64_t version = 0;                    ///< Of the operators.
  bool float32_only = false;                   ///< For inference: a Cast to float64 gives float32.

  [[nodiscard]] bool has(std::size_t i) const { return i < inputs.size() && inputs[i] != nullptr; }
  /// Throws: std::runtime_error where it is left out.
  [[nodiscard]] const onnx_tensor& at(std::size_t i) const;
  /// The same, of float32.
  [[nodiscard]] const onnx_tensor& reals(std::size_t i) const;
  [[nodiscard]] std::int64_t whole(const char* name, std::int64_t usual) const;
  [[nodiscard]] float real(const char* name, float usual) const;
  [[nodiscard]] std::string text(const char* name, const char* usual) const;
  [[nodiscard]] onnx_shape wholes(const char* name, const onnx_shape& usual = {}) const;
  /// An attribute, or since a later version an input.
  [[nodiscard]] onnx_shape wholes_or_input(const char* name, std::size_t input) const;
};

/// From -rank to rank - 1. Throws: std::runtime_error beyond.
std::size_t axis_of(std::int64_t axis, std::size_t rank);
/// Throws: std::runtime_error where there would be more than 2^30 numbers, or a negative size.
std::size_t numbers_in(const onnx_shape& shape);
onnx_tensor real_tensor(onnx_shape shape);
/// Strides of a row-major tensor.
std::vector<std::size_t> strides_of(const onnx_shape& shape);

/// Computes the first output of a node; others are not computed.
using onnx_operation = onnx_tensor (*)(const onnx_call&);
using onnx_table = std::map<std::string, onnx_operation>;
onnx_table elementwise_operations();
onnx_table product_operations();
onnx_table shape_operations();
onnx_table indexing_operations();
onnx_table reduction_operations();
onnx_table picture_operations();
onnx_table normalisation_operations();

/// The same for the operators with several outputs, in their order.
using onnx_multi_operation = std::vector<onnx_tensor> (*)(const onnx_call&);
using onnx_multi_table = std::map<std::string, onnx_multi_operation>;
onnx_multi_table sequence_operations();
onnx_multi_operation find_multi_operation(const std::string& name);

/// By name; null: it is not known.
onnx_operation find_operation(const std::string& name);

}  // namespace starling::optimizers
