#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

enum class operand_kind : std::uint8_t { any, number, real, boolean };

/// The broadcast type of the inputs from `first` on, which must have one element type.
tensor_type common_operand_type(const typed_call& call, operand_kind kind, std::size_t first = 0) {
  auto type = call.input(first);
  for (std::size_t i = first + 1; i < call.inputs.size(); ++i) {
    if (call.inputs[i].elements != type.elements)
      call.reject("the element types differ; convert one with cast");
    type.shape = broadcast_shape(call, type.shape, call.inputs[i].shape);
  }
  const bool is_boolean = type.elements == element::boolean;
  if (kind == operand_kind::boolean && !is_boolean) call.reject("it takes booleans");
  if (kind == operand_kind::number && is_boolean) call.reject("it takes numbers; use cast");
  if (kind == operand_kind::real && (is_boolean || type.elements == element::int64))
    call.reject("it takes float32 or float64; use cast");
  return type;
}

operator_signature arithmetic_signature(std::size_t inputs, operand_kind kind) {
  return standard_signature(inputs, inputs, {}, [kind](const typed_call& call) {
    return common_operand_type(call, kind);
  });
}

operator_signature predicate_signature(std::size_t inputs, operand_kind kind) {
  return standard_signature(inputs, inputs, {}, [kind](const typed_call& call) {
    return tensor_type{element::boolean, common_operand_type(call, kind).shape};
  });
}

tensor_type where_type(const typed_call& call) {
  if (call.input(0).elements != element::boolean) call.reject("the condition must be boolean");
  auto type = common_operand_type(call, operand_kind::any, 1);
  type.shape = broadcast_shape(call, type.shape, call.input(0).shape);
  return type;
}

tensor_type cast_type(const typed_call& call) {
  for (const auto to : {element::float32, element::float64, element::int64, element::boolean})
    if (integer_of(call.call, "to") == static_cast<std::int64_t>(to))
      return {to, call.input(0).shape};
  call.reject("it converts to float32, float64, int64 or bool; only a codec makes bytes");
}

std::vector<tensor_type> identity_types(const typed_call& call) {
  call.require_inputs(1, 1);
  return call.inputs;
}

}  // namespace

void add_elementwise_signatures(operator_table& table) {
  for (const char* name : {"Add", "Sub", "Mul", "Div", "Min", "Max"})
    table.add("", name, arithmetic_signature(2, operand_kind::number));
  for (const char* name : {"Neg", "Abs"})
    table.add("", name, arithmetic_signature(1, operand_kind::number));
  for (const char* name : {"Exp", "Log", "Sqrt", "Floor", "Sigmoid", "Tanh", "Relu"})
    table.add("", name, arithmetic_signature(1, operand_kind::real));
  for (const char* name : {"Less", "Greater", "GreaterOrEqual"})
    table.add("", name, predicate_signature(2, operand_kind::number));
  for (const char* name : {"And", "Or"})
    table.add("", name, predicate_signature(2, operand_kind::boolean));
  table.add("", "Pow", arithmetic_signature(2, operand_kind::real));
  table.add("", "Equal", predicate_signature(2, operand_kind::any));
  table.add("", "Not", predicate_signature(1, operand_kind::boolean));
  table.add("", "IsNaN", predicate_signature(1, operand_kind::real));
  table.add("", "Where", standard_signature(3, 3, {}, where_type));
  table.add("", "Cast", standard_signature(1, 1, {"to"}, cast_type));
  table.add("", "Identity", {identity_types});
}

}  // namespace starling::programs
