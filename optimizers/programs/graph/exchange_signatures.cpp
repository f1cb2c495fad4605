#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {
namespace {

void require_no_rows(const typed_call& call, const tensor_type& type) {
  if (type.has_rows()) call.reject("a value per row can only be sent, after reveal");
}

void require_summable(const typed_call& call, const tensor_type& type) {
  if (type.elements != element::float64 && type.elements != element::int64)
    call.reject("a sum over sites takes float64 or int64; use cast");
}

void require_contribution(const typed_call& call) {
  call.require_inputs(2, 2);
  if (call.input(0).elements != element::float32 && call.input(0).elements != element::float64)
    call.reject("an aggregator takes float32 or float64");
  if (!call.input(1).shape.empty() || call.input(1).elements == element::boolean)
    call.reject("the sample count must be one number");
}

// The recorded exchanges accept the row axis, so that the pass `grades` can name the column.

std::vector<tensor_type> unchanged_types(const typed_call& call) {
  call.require_inputs(1, 1);
  return call.inputs;
}

std::vector<tensor_type> sum_types(const typed_call& call) {
  require_summable(call, call.input(0));
  return unchanged_types(call);
}

std::vector<tensor_type> combine_types(const typed_call& call) {
  require_contribution(call);
  return {call.input(0)};
}

std::vector<tensor_type> send_types(const typed_call& call) {
  auto type = unchanged_types(call).front();
  if (text_of(call.call, "from") == all_sites) {
    if (type.has_rows()) call.reject("sites differ in their rows; send from a named site");
    type.shape.insert(type.shape.begin(), sites_axis);
  } else if (text_of(call.call, "to") == all_sites) {
    if (type.shape.empty() || type.shape[0] != sites_axis)
      call.reject("it needs a leading sites axis; broadcast gives all sites the same value");
    type.shape.erase(type.shape.begin());
  }
  return {type};
}

std::vector<tensor_type> output_types(const typed_call& call) {
  call.require_inputs(1, 1);
  if (text_of(call.call, "name").empty()) call.reject("an output needs a name");
  return {};
}

/// What Transmit and Receive have in common.
void check_bundle(const typed_call& call, const char* other_end, std::size_t values) {
  const auto& kind = text_of(call.call, "kind");
  if (kind != "broadcast" && kind != "sum" && kind != "combine" && kind != "send")
    call.reject("its kind is broadcast, sum, combine or send");
  if (!is_identifier(text_of(call.call, other_end)))
    call.reject(std::string("it needs a place in the attribute ") + other_end);
  if (integer_of(call.call, "exchange", -1) < 0) call.reject("it needs an exchange number");
  const auto& names = texts_of(call.call, "names");
  if (values == 0 || values > bundle_values_max || names.size() != values)
    call.reject("it carries 1 to " + std::to_string(bundle_values_max) + " values, each named");
  for (const auto& name : names)
    if (name.empty() || name.size() > name_bytes_max)
      call.reject("a name must have 1 to " + std::to_string(name_bytes_max) + " bytes");
}

std::vector<tensor_type> transmit_types(const typed_call& call) {
  check_bundle(call, "to", call.inputs.size());
  const auto& kind = text_of(call.call, "kind");
  if (kind == "combine") require_contribution(call);
  for (const auto& type : call.inputs) {
    if (kind == "sum") require_summable(call, type);
    if (kind == "broadcast") require_no_rows(call, type);
  }
  return {};
}

std::vector<tensor_type> receive_types(const typed_call& call) {
  call.require_inputs(0, 0);
  auto types = declared_results(call.call);
  const bool combines = text_of(call.call, "kind") == "combine";
  check_bundle(call, "from", types.size() + (combines ? 1 : 0));
  if (combines != call.call.attributes.contains("slot") || (combines && types.size() != 1))
    call.reject("a combine, and nothing else, has a slot and one result");
  for (const auto& type : types) {
    if (text_of(call.call, "kind") == "sum") require_summable(call, type);
    if (text_of(call.call, "kind") != "send") require_no_rows(call, type);
  }
  return types;
}

}  // namespace

void add_exchange_signatures(operator_table& table) {
  const auto add = [&table](const char* name, auto infer) {
    table.add(starling_domain, name, {infer, flow::passes, false});
  };
  add("Broadcast", unchanged_types);
  add("Sum", sum_types);
  add("Combine", combine_types);
  add("Send", send_types);
  add("Reveal", unchanged_types);
  add("Output", output_types);
  add("Transmit", transmit_types);
  add("Receive", receive_types);
}

}  // namespace starling::programs
