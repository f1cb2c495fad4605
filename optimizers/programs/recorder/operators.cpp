#include "optimizers/programs/recorder/operators.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

value record_standard(const char* operation, const values& inputs, source_line at,
                      attribute_map with = {}) {
  return inputs.front().owner().record("", operation, inputs, std::move(with), 1, at).front();
}

value record_algebra(const char* operation, const values& inputs, source_line at,
                     attribute_map with = {}) {
  return inputs.front().owner().record(starling_domain, operation, inputs, std::move(with), 1,
                                       at)[0];
}

[[noreturn]] void reject_expression(source_line at, const std::string& reason) {
  throw program_error(fault::type, at.file + (':' + std::to_string(at.line) + ": " + reason));
}

/// Records a literal with the element type of `other`, or as float64.
value record_operand(graph& owner, const operand& of, const operand& other) {
  if (of.recorded) return *of.recorded;
  const auto type = other.recorded ? owner.find_type(*other.recorded) : std::nullopt;
  const auto elements = type ? type->elements : element::float64;
  const bool is_integer = of.literal == std::floor(of.literal) && std::abs(of.literal) <= 0x1p53;
  if (elements != element::float64 && elements != element::float32 && !is_integer)
    reject_expression(of.line, "a fraction is used with " + to_string(*type) + "; use cast");
  return owner.scalar(of.literal, elements, of.line);
}

/// Gives the values that have the row axis the same number of axes.
values aligned_on_rows(values inputs, source_line at) {
  const auto row_rank = [](const value& of) {
    const auto type = of.owner().find_type(of);
    return type && type->has_rows() ? type->shape.size() : 0;
  };
  std::size_t rank = 0;
  for (const auto& each : inputs) rank = std::max(rank, row_rank(each));
  for (auto& each : inputs)
    while (row_rank(each) != 0 && row_rank(each) < rank)
      each = unsqueeze(each, static_cast<std::int64_t>(row_rank(each)), at);
  return inputs;
}

graph& owner_of_operands(const operand& a, const operand& b) {
  if (!a.recorded && !b.recorded) reject_expression(a.line, "one operand must be a value");
  return (a.recorded ? *a.recorded : *b.recorded).owner();
}

value record_binary(const char* operation, const operand& a, const operand& b) {
  auto& owner = owner_of_operands(a, b);
  const values inputs{record_operand(owner, a, b), record_operand(owner, b, a)};
  return record_standard(operation, aligned_on_rows(inputs, a.line), a.line);
}

value record_prefix(const char* operation, const operand& a) {
  return record_standard(operation, {record_operand(owner_of_operands(a, a), a, a)}, a.line);
}

value record_extreme(const char* operation, const value& x, const sizes& axes, source_line at) {
  attribute_map with{{"keepdims", integer_attribute(0)}};
  if (!axes.empty()) with["axes"] = integers_attribute(axes);
  return record_standard(operation, {x}, at, std::move(with));
}

attribute_map along_axis(std::int64_t axis) {
  return {{"axis", integer_attribute(axis)}};
}

value record_position(const char* operation, const value& x, std::int64_t axis, source_line at) {
  auto with = along_axis(axis);
  with["keepdims"] = integer_attribute(0);
  return record_standard(operation, {x}, at, std::move(with));
}

value integer_scalar(graph& owner, std::int64_t number, source_line at) {
  return owner.constant(tensor{.wholes = {number}, .whole = true}, at);
}

}  // namespace

value operator+(const operand& a, const operand& b) {
  return record_binary("Add", a, b);
}
value operator-(const operand& a, const operand& b) {
  return record_binary("Sub", a, b);
}
value operator*(const operand& a, const operand& b) {
  return record_binary("Mul", a, b);
}
value operator/(const operand& a, const operand& b) {
  return record_binary("Div", a, b);
}
value operator-(const operand& a) {
  return record_prefix("Neg", a);
}
value operator<(const operand& a, const operand& b) {
  return record_binary("Less", a, b);
}
value operator>(const operand& a, const operand& b) {
  return record_binary("Greater", a, b);
}
value operator<=(const operand& a, const operand& b) {
  return b >= a;
}
value operator>=(const operand& a, const operand& b) {
  return record_binary("GreaterOrEqual", a, b);
}
value equal(const operand& a, const operand& b) {
  return record_binary("Equal", a, b);
}
value operator&(const operand& a, const operand& b) {
  return record_binary("And", a, b);
}
value operator|(const operand& a, const operand& b) {
  return record_binary("Or", a, b);
}
value operator!(const operand& a) {
  return record_prefix("Not", a);
}
value pow(const operand& base, const operand& exponent) {
  return record_binary("Pow", base, exponent);
}
value minimum(const operand& a, const operand& b) {
  return record_binary("Min", a, b);
}
value maximum(const operand& a, const operand& b) {
  return record_binary("Max", a, b);
}

value where(const value& condition, const operand& then, const operand& otherwise) {
  auto& owner = condition.owner();
  const values inputs{condition, record_operand(owner, then, otherwise),
                      record_operand(owner, otherwise, then)};
  return record_standard("Where", aligned_on_rows(inputs, then.line), then.line);
}

value abs(const value& x, source_line at) {
  return record_standard("Abs", {x}, at);
}
value exp(const value& x, source_line at) {
  return record_standard("Exp", {x}, at);
}
value log(const value& x, source_line at) {
  return record_standard("Log", {x}, at);
}
value sqrt(const value& x, source_line at) {
  return record_standard("Sqrt", {x}, at);
}
value floor(const value& x, source_line at) {
  return record_standard("Floor", {x}, at);
}
value sigmoid(const value& x, source_line at) {
  return record_standard("Sigmoid", {x}, at);
}
value tanh(const value& x, source_line at) {
  return record_standard("Tanh", {x}, at);
}
value relu(const value& x, source_line at) {
  return record_standard("Relu", {x}, at);
}
value is_nan(const value& x, source_line at) {
  return record_standard("IsNaN", {x}, at);
}

value cast(const value& x, element to, source_line at) {
  return record_standard("Cast", {x}, at,
                         {{"to", integer_attribute(static_cast<std::int64_t>(to))}});
}

value total(const value& x, const sizes& axes, source_line at) {
  values inputs{x};
  if (!axes.empty()) inputs.push_back(x.owner().integers(axes, at));
  return record_standard("ReduceSum", inputs, at, {{"keepdims", integer_attribute(0)}});
}

value max(const value& x, const sizes& axes, source_line at) {
  return record_extreme("ReduceMax", x, axes, at);
}
value min(const value& x, const sizes& axes, source_line at) {
  return record_extreme("ReduceMin", x, axes, at);
}
value argmax(const value& x, std::int64_t axis, source_line at) {
  return record_position("ArgMax", x, axis, at);
}
value argmin(const value& x, std::int64_t axis, source_line at) {
  return record_position("ArgMin", x, axis, at);
}
value cumsum(const value& x, std::int64_t axis, source_line at) {
  return record_standard("CumSum", {x, integer_scalar(x.owner(), axis, at)}, at);
}

value matmul(const value& a, const value& b, source_line at) {
  return record_standard("MatMul", {a, b}, at);
}
value cross(const value& a, const value& b, source_line at) {
  return record_algebra("Cross", {a, b}, at);
}
value sum_by(const value& x, const value& group, std::int64_t groups, source_line at) {
  return record_algebra("SumBy", {x, group}, at, {{"groups", integer_attribute(groups)}});
}
value risk_sums(const value& x, const value& time, risk_set over, source_line at) {
  return record_algebra("RiskSums", {x, time}, at,
                        {{"over", integer_attribute(static_cast<std::int64_t>(over))}});
}
value solve(const value& a, const value& b, source_line at) {
  return record_algebra("Solve", {a, b}, at);
}
std::pair<value, value> eigh(const value& a, source_line at) {
  const auto results = a.owner().record(starling_domain, "Eigh", {a}, {}, 2, at);
  return {results[0], results[1]};
}

value reshape(const value& x, sizes shape, source_line at) {
  if (!shape.empty() && shape[0] < 0) shape[0] = 0;
  return record_standard("Reshape", {x, x.owner().integers(shape, at)}, at);
}
value unsqueeze(const value& x, std::int64_t axis, source_line at) {
  return record_standard("Unsqueeze", {x, x.owner().integers({axis}, at)}, at);
}
value squeeze(const value& x, std::int64_t axis, source_line at) {
  return record_standard("Squeeze", {x, x.owner().integers({axis}, at)}, at);
}

value transpose(const value& x, const sizes& order, source_line at) {
  attribute_map with;
  if (!order.empty()) with["perm"] = integers_attribute(order);
  return record_standard("Transpose", {x}, at, std::move(with));
}

value concat(const values& parts, std::int64_t axis, source_line at) {
  if (parts.empty()) reject_expression(at, "concat needs at least one value");
  return record_standard("Concat", parts, at, along_axis(axis));
}

value slice(const value& x, std::int64_t axis, std::int64_t begin, std::int64_t end,
            source_line at) {
  values inputs{x};
  for (const auto number : {begin, end, axis}) inputs.push_back(x.owner().integers({number}, at));
  return record_standard("Slice", inputs, at);
}

values split(const value& x, std::int64_t axis, std::size_t parts, source_line at) {
  return x.owner().record("", "Split", {x}, along_axis(axis), parts, at);
}
value pick(const value& x, std::int64_t axis, std::int64_t position, source_line at) {
  return gather(x, integer_scalar(x.owner(), position, at), axis, at);
}
value gather(const value& x, const value& positions, std::int64_t axis, source_line at) {
  return record_standard("Gather", {x, positions}, at, along_axis(axis));
}
value gather_elements(const value& x, const value& positions, std::int64_t axis, source_line at) {
  return record_standard("GatherElements", {x, positions}, at, along_axis(axis));
}
value scatter_elements(const value& x, const value& positions, const value& updates,
                       std::int64_t axis, source_line at) {
  return record_standard("ScatterElements", {x, positions, updates}, at, along_axis(axis));
}

value range(graph& owner, std::int64_t count, source_line at) {
  values inputs;
  for (const auto number : sizes{0, count, 1}) inputs.push_back(integer_scalar(owner, number, at));
  return record_standard("Range", inputs, at);
}

value mean(const value& x, const sizes& axes, source_line at) {
  return record_extreme("ReduceMean", x, axes, at);
}

values coarsen(const value& x, const value& group, source_line at) {
  return x.owner().record(starling_domain, "Coarsen", {x, group}, {}, 3, at);
}

value small_cells(const value& cell, std::int64_t groups, std::int64_t categories, source_line at) {
  return record_algebra(
      "SmallCells", {cell}, at,
      {{"groups", integer_attribute(groups)}, {"categories", integer_attribute(categories)}});
}

value small_groups(const value& x, const value& group, std::int64_t groups, source_line at) {
  return record_algebra("SmallGroups", {x, group}, at, {{"groups", integer_attribute(groups)}});
}

}  // namespace starling::programs
