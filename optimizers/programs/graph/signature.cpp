#include "optimizers/programs/graph/signature.hpp"

#include <algorithm>
#include <stdexcept>

#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

void check_result_type(const typed_call& call, const tensor_type& type) {
  if (type.shape.size() > rank_max)
    call.reject("a value exceeds " + std::to_string(rank_max) + " axes");
  double count = 1;  // without empty axes, whose neighbours could be of any size otherwise
  for (std::size_t axis = 0; axis < type.shape.size(); ++axis) {
    if (type.shape[axis] < sites_axis) call.reject("a size is negative");
    if (axis > 0 && type.shape[axis] == rows_axis)
      call.reject_axis(true, "the row axis must stay axis 0");
    count *= static_cast<double>(std::max<std::int64_t>(type.shape[axis], 1));
  }
  if (count > value_numbers_max) call.reject("a value exceeds 2^28 numbers");
  if (type.elements == element::uint8 && (type.shape.size() != 1 || type.shape[0] < 0))
    call.reject("bytes have one axis, of a stated maximum size");
}

}  // namespace

void typed_call::reject(const std::string& reason) const {
  reject_axis(false, reason);
}

void typed_call::reject_axis(bool uses_rows, const std::string& reason) const {
  auto text = describe(call) + ": " + reason;
  for (std::size_t i = 0; i < std::min({inputs.size(), call.inputs.size(), rank_max}); ++i) {
    text += i == 0 ? "; its inputs are " : ", ";
    text += messages::printable(call.inputs[i]);
    text += ' ';
    text += to_string(inputs[i]);
  }
  throw program_error(uses_rows ? fault::leak : fault::type, text);
}

void typed_call::require_inputs(std::size_t minimum, std::size_t maximum) const {
  if (inputs.size() >= minimum && inputs.size() <= maximum) return;
  const auto upper = minimum == maximum ? "" : " to " + std::to_string(maximum);
  reject("it takes " + std::to_string(minimum) + upper + " inputs");
}

const tensor_type& typed_call::input(std::size_t index) const {
  if (index >= inputs.size()) reject("input " + std::to_string(index) + " is missing");
  return inputs[index];
}

const sizes& typed_call::constant_integers(std::size_t index) const {
  if (input(index).elements != element::int64 || constants.at(index) == nullptr)
    reject("input " + std::to_string(index) + " decides a shape, so it must be an int64 constant");
  return constants[index]->wholes;
}

void operator_table::add(const std::string& domain, const std::string& operation,
                         operator_signature signature) {
  if (!signatures_.emplace(std::pair{domain, operation}, std::move(signature)).second)
    throw std::invalid_argument("the operator " + operation + " of the domain \"" + domain +
                                "\" has a signature already");
}

const operator_signature* operator_table::find(const node& call) const {
  static const operator_signature component_call{
      [](const typed_call& typed) { return declared_results(typed.call); }, flow::passes, false};
  if (role_of(call)) return &component_call;
  const auto found = signatures_.find({call.domain, call.operation});
  return found == signatures_.end() ? nullptr : &found->second;
}

operator_table& known_operators() {
  static operator_table table = [] {
    operator_table built_in;
    add_elementwise_signatures(built_in);
    add_shape_signatures(built_in);
    add_algebra_signatures(built_in);
    add_exchange_signatures(built_in);
    add_control_signatures(built_in);
    return built_in;
  }();
  return table;
}

operator_signature standard_signature(std::size_t inputs_min, std::size_t inputs_max,
                                      std::vector<std::string> attributes,
                                      std::function<tensor_type(const typed_call&)> infer,
                                      flow grades) {
  auto checked = [inputs_min, inputs_max, accepted = std::move(attributes),
                  rule = std::move(infer)](const typed_call& call) {
    call.require_inputs(inputs_min, inputs_max);
    require_attributes(call, accepted);
    for (const auto& input : call.inputs)
      if (input.elements == element::uint8) call.reject("only a codec can read bytes");
    return std::vector{rule(call)};
  };
  return {std::move(checked), grades};
}

void require_attributes(const typed_call& call, const std::vector<std::string>& accepted) {
  for (const auto& entry : call.call.attributes)
    if (std::find(accepted.begin(), accepted.end(), entry.first) == accepted.end())
      call.reject("a program cannot give it the attribute \"" + messages::printable(entry.first) +
                  '"');
}

std::vector<tensor_type> result_types(const typed_call& call) {
  const auto* signature = known_operators().find(call.call);
  if (signature == nullptr) {
    const auto domain = call.call.domain.empty() ? "ai.onnx" : call.call.domain;
    throw program_error(fault::unknown_operator,
                        describe(call.call) + ": programs have no such operator in the domain " +
                            messages::printable(domain));
  }
  auto types = signature->infer(call);
  if (types.size() != call.call.outputs.size())
    call.reject("it has " + std::to_string(types.size()) + " results, not " +
                std::to_string(call.call.outputs.size()));
  for (const auto& type : types) check_result_type(call, type);
  return types;
}

sizes broadcast_shape(const typed_call& call, const sizes& a, const sizes& b) {
  auto shape = a.size() >= b.size() ? a : b;
  const auto& shorter = a.size() >= b.size() ? b : a;
  for (std::size_t i = 0; i < shorter.size(); ++i) {
    auto& size = shape[shape.size() - shorter.size() + i];
    if (size == 1) size = shorter[i];
    if (shorter[i] == 1 || shorter[i] == size) continue;
    if (size == rows_axis || shorter[i] == rows_axis)
      call.reject_axis(true, "the row axis cannot be matched with an axis of another size");
    call.reject("the shapes do not broadcast");
  }
  return shape;
}

std::size_t checked_axis(const typed_call& call, std::int64_t axis, std::size_t rank) {
  const auto count = static_cast<std::int64_t>(rank);
  if (axis < -count || axis >= count) call.reject("there is no axis " + std::to_string(axis));
  return static_cast<std::size_t>(axis < 0 ? axis + count : axis);
}

}  // namespace starling::programs
