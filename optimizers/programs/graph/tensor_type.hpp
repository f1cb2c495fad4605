#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::programs {

using element = optimizers::onnx_element;
using tensor = optimizers::onnx_tensor;
using sizes = std::vector<std::int64_t>;

/// The size of an axis with one entry per row. Only axis 0 can have it.
inline constexpr std::int64_t rows_axis = -1;
/// The size of an axis with one entry per site, in the order of the sites.
inline constexpr std::int64_t sites_axis = -2;

/// For uint8, which has one axis, the size is an upper bound.
struct tensor_type {
  element elements = element::float64;
  sizes shape{};

  [[nodiscard]] bool has_rows() const { return !shape.empty() && shape.front() == rows_axis; }
  friend bool operator==(const tensor_type&, const tensor_type&) = default;
};

/// A bare trigger has no numbers.
inline tensor_type trigger_type() {
  return {element::boolean, {0}};
}

/// What the symbolic axes stand for at one peer.
struct axis_sizes {
  std::int64_t rows = 1;
  std::int64_t sites = 1;
};

/// A real number, so that no shape can overflow it.
double number_count(const tensor_type& type, axis_sizes axes = {});

/// Whether the tensor has this type, with any number of rows.
bool conforms(const tensor& numbers, const tensor_type& type, std::int64_t sites);

/// Such as `float64[rows,3]` or `bool[]`.
std::string to_string(const tensor_type& type);
std::optional<tensor_type> parse_tensor_type(std::string_view text);

/// Row-major. `values` are converted to the element type.
tensor make_tensor(element elements, sizes shape, const std::vector<double>& values);
/// The numbers of a tensor of any element type.
std::vector<double> values_of(const tensor& numbers);

}  // namespace starling::programs
