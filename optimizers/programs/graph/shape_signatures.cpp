#include <algorithm>
#include <numeric>

#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

/// An axis of input 0 that has a fixed size.
std::size_t fixed_axis(const typed_call& call, std::int64_t axis) {
  const auto& shape = call.input(0).shape;
  const auto index = checked_axis(call, axis, shape.size());
  if (shape[index] == rows_axis)
    call.reject_axis(true, "the row axis cannot be indexed, sliced or joined");
  if (shape[index] == sites_axis) call.reject("the sites axis has no fixed size");
  return index;
}

std::int64_t single_integer(const typed_call& call, std::size_t input) {
  const auto& numbers = call.constant_integers(input);
  if (numbers.size() != 1) call.reject("input " + std::to_string(input) + " must be one number");
  return numbers.front();
}

sizes::iterator axis_position(sizes& shape, std::size_t axis) {
  return shape.begin() + static_cast<std::ptrdiff_t>(axis);
}

void require_fixed_sizes(const typed_call& call, const sizes& shape) {
  if (std::any_of(shape.begin(), shape.end(), [](auto size) { return size < 0; }))
    call.reject("its shape must have fixed sizes");
}

tensor_type constant_type(const typed_call& call) {
  if (!call.call.attributes.contains("value")) call.reject("it needs the attribute value");
  const auto& numbers = call.call.attributes.at("value").tensor;
  tensor_type type{numbers.element(), numbers.shape};
  require_fixed_sizes(call, type.shape);
  if (!conforms(numbers, type, 1)) call.reject("its numbers do not fill its shape");
  return type;
}

tensor_type filled_type(const typed_call& call) {
  const auto fill = constant_type(call);
  if (number_count(fill) != 1) call.reject("its value must be one number");
  require_fixed_sizes(call, call.constant_integers(0));
  return {fill.elements, call.constant_integers(0)};
}

tensor_type range_type(const typed_call& call) {
  if (single_integer(call, 0) != 0 || single_integer(call, 1) < 0 || single_integer(call, 2) != 1)
    call.reject("it counts from 0 in steps of 1");
  return {element::int64, {single_integer(call, 1)}};
}

tensor_type reshape_type(const typed_call& call) {
  const auto& from = call.input(0);
  tensor_type to{from.elements, call.constant_integers(1)};
  require_fixed_sizes(call, to.shape);
  const bool is_symbolic = !from.shape.empty() && from.shape[0] < 0;
  if (is_symbolic && (to.shape.empty() || to.shape[0] != 0))
    call.reject_axis(from.has_rows(), "the row axis and the sites axis cannot be reshaped");
  if (is_symbolic) to.shape[0] = from.shape[0];  // ONNX: a size of 0 copies the input's
  const auto symbolic_axes =
      std::count_if(from.shape.begin(), from.shape.end(), [](auto size) { return size < 0; });
  if (symbolic_axes > (is_symbolic ? 1 : 0)) call.reject("a sites axis must be axis 0");
  if (number_count(from) != number_count(to) || number_count(to) == 0)
    call.reject("the new shape has another number of entries, or none");
  return to;
}

tensor_type unsqueeze_type(const typed_call& call) {
  auto type = call.input(0);
  const auto axis = checked_axis(call, single_integer(call, 1), type.shape.size() + 1);
  type.shape.insert(axis_position(type.shape, axis), 1);
  return type;
}

tensor_type squeeze_type(const typed_call& call) {
  auto type = call.input(0);
  const auto axis = fixed_axis(call, single_integer(call, 1));
  if (type.shape[axis] != 1) call.reject("the axis must have the size 1");
  type.shape.erase(axis_position(type.shape, axis));
  return type;
}

tensor_type transpose_type(const typed_call& call) {
  const auto& from = call.input(0);
  sizes order(from.shape.size());
  std::iota(order.rbegin(), order.rend(), 0);
  if (call.call.attributes.contains("perm")) {
    const auto& given = call.call.attributes.at("perm").wholes;
    if (given.size() != order.size() ||
        !std::is_permutation(order.begin(), order.end(), given.begin()))
      call.reject("the order must name each axis once");
    order = given;
  }
  tensor_type to{from.elements};
  for (const auto axis : order) to.shape.push_back(from.shape[static_cast<std::size_t>(axis)]);
  return to;
}

tensor_type concat_type(const typed_call& call) {
  if (!call.call.attributes.contains("axis")) call.reject("it needs the attribute axis");
  auto type = call.input(0);
  const auto axis = fixed_axis(call, integer_of(call.call, "axis"));
  for (std::size_t i = 1; i < call.inputs.size(); ++i) {
    auto next = call.inputs[i];
    if (next.shape.size() != type.shape.size() || next.shape[axis] < 0)
      call.reject("the inputs must have the same axes");
    const auto joined = type.shape[axis] + next.shape[axis];
    type.shape[axis] = next.shape[axis] = joined;
    if (next != type) call.reject("the inputs must agree in element type and in all other axes");
  }
  return type;
}

tensor_type slice_type(const typed_call& call) {
  auto type = call.input(0);
  auto& size = type.shape[fixed_axis(call, single_integer(call, 3))];
  const auto begin = single_integer(call, 1);
  const auto end = single_integer(call, 2);
  if (begin < 0 || end < begin || end > size)
    call.reject("it needs 0 <= begin <= end <= " + std::to_string(size));
  size = end - begin;
  return type;
}

std::vector<tensor_type> split_types(const typed_call& call) {
  call.require_inputs(1, 1);
  require_attributes(call, {"axis"});
  auto type = call.input(0);
  if (type.elements == element::uint8) call.reject("only a codec can read bytes");
  auto& size = type.shape[fixed_axis(call, integer_of(call.call, "axis"))];
  const auto parts = static_cast<std::int64_t>(call.call.outputs.size());
  if (parts == 0 || size % parts != 0) call.reject("the parts must be of equal size");
  size /= parts;
  return std::vector(call.call.outputs.size(), type);
}

/// The axis that a gather or scatter looks up.
std::size_t lookup_axis(const typed_call& call) {
  if (call.input(1).elements != element::int64) call.reject("positions must be int64");
  const auto& shape = call.input(0).shape;
  const auto axis = checked_axis(call, integer_of(call.call, "axis"), shape.size());
  if (shape[axis] == rows_axis)
    call.reject_axis(true, "the row axis cannot be indexed, sliced or joined");
  return axis;
}

tensor_type gather_type(const typed_call& call) {
  auto type = call.input(0);
  const auto& positions = call.input(1).shape;
  const auto next = type.shape.erase(axis_position(type.shape, lookup_axis(call)));
  type.shape.insert(next, positions.begin(), positions.end());
  return type;
}

tensor_type gather_elements_type(const typed_call& call) {
  const auto axis = lookup_axis(call);
  auto type = call.input(0);
  const auto& positions = call.input(1).shape;
  if (positions.size() == type.shape.size()) type.shape[axis] = positions[axis];
  if (positions != type.shape) call.reject("the positions must agree with it in all other axes");
  return type;
}

tensor_type scatter_elements_type(const typed_call& call) {
  if (gather_elements_type(call) != call.input(2))
    call.reject("the updates must have its element type and the shape of the positions");
  if (call.input(1).has_rows() && !call.input(0).has_rows())
    call.reject_axis(true, "it cannot store rows at positions; sum_by adds them by group");
  return call.input(0);
}

}  // namespace

void add_shape_signatures(operator_table& table) {
  table.add("", "Constant", standard_signature(0, 0, {"value"}, constant_type));
  table.add("", "ConstantOfShape", standard_signature(1, 1, {"value"}, filled_type));
  table.add("", "Range", standard_signature(3, 3, {}, range_type));
  table.add("", "Reshape", standard_signature(2, 2, {}, reshape_type));
  table.add("", "Unsqueeze", standard_signature(2, 2, {}, unsqueeze_type));
  table.add("", "Squeeze", standard_signature(2, 2, {}, squeeze_type));
  table.add("", "Transpose", standard_signature(1, 1, {"perm"}, transpose_type));
  table.add("", "Concat", standard_signature(1, node_inputs_max, {"axis"}, concat_type));
  table.add("", "Slice", standard_signature(4, 4, {}, slice_type));
  table.add("", "Split", {split_types});
  table.add("", "Gather", standard_signature(2, 2, {"axis"}, gather_type));
  table.add("", "GatherElements", standard_signature(2, 2, {"axis"}, gather_elements_type));
  table.add("", "ScatterElements", standard_signature(3, 3, {"axis"}, scatter_elements_type));
}

}  // namespace starling::programs
