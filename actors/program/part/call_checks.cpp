#include <algorithm>

#include "actors/program/part/install_checks.hpp"
#include "messages/text/listed.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {

namespace {

std::vector<component_operation> operations_of_role(role kind) {
  constexpr std::optional<element> real = element::float32, whole = element::int64, any;
  switch (kind) {
    case role::model:
      return {{"Parameters"},      {"Load", {real}},           {"ApplyChange", {real}},
              {"Forward", {real}}, {"Backward", {real, real}}, {"Loss", {real, real}}};
    case role::index:
      return {{"Add", {whole, real}}, {"Remove", {whole}}, {"Train", {real}}, {"Search", {real}}};
    case role::aggregator:
      return {{"Contribute", {any, any}}, {"Combine"}};
    case role::codec:
      return {{"Train", {real}}, {"Encode", {real}}, {"Decode", {element::uint8}}};
    case role::peers:
      return {{"All"}, {"View"}, {"Sample"}, {"Nearest", {whole}}};
    case role::data:
      return {{"Column"}, {"Category"}, {"Design"}, {"NextBatch"}, {"Reset"}, {"Loaded"}};
    default:
      return {};
  }
}

void check_backend_call(const derived_part& part, const typed_call& typed) {
  node operation = typed.call;
  operation.domain = text_of(typed.call, "domain");
  for (const char* name : {"domain", "slot", "place", "results"}) operation.attributes.erase(name);
  const auto* signature = known_operators().find(operation);
  if (signature == nullptr || !signature->pure)
    reject_install(install_fault::unknown_operator,
                   describe(typed.call) + ": a back end computes only pure operators");
  // Integers may decide a shape, and are known only in the run.
  if (std::ranges::count(typed.inputs, element::int64, &tensor_type::elements) > 0) return;
  const auto results = result_types({operation, typed.inputs, typed.constants});
  for (std::size_t i = 0; i < results.size(); ++i)
    if (results[i] != part.types.at(operation.outputs[i]))
      typed.reject("it has other results than the call declares");
}

}  // namespace

void check_call(const derived_part& part, const node& call, const component_type& type) {
  // The analysis relies on what these two do.
  if (type.kind == role::data && (call.operation == "Cohort" || call.operation == "NoisySums") &&
      (type.name != "csv_table" || !call.inputs.empty()))
    reject_install(install_fault::unknown_operator,
                   describe(call) + " needs the component csv_table, and no input");
  if (!type.added_operations) return;
  typed_call typed{call, {}, std::vector<const tensor*>(call.inputs.size())};
  for (const auto& name : call.inputs) typed.inputs.push_back(part.types.at(name));
  auto known = *type.added_operations;
  for (const auto& one : operations_of_role(type.kind)) known.push_back(one);
  const auto found = std::ranges::find(known, call.operation, &component_operation::name);
  if (found == known.end()) {
    if (type.kind == role::backend) return check_backend_call(part, typed);
    std::vector<std::string> names(known.size());
    std::ranges::transform(known, names.begin(), &component_operation::name);
    reject_install(install_fault::unknown_operator,
                   describe(call) + ": " + type.name +
                       " has no such operation (accepted: " + messages::listed(names) + ')');
  }
  for (std::size_t i = 0; i < found->inputs.size(); ++i) {
    const tensor_type expected{found->inputs[i].value_or(typed.input(i).elements),
                               typed.input(i).shape};
    if (typed.input(i) != expected)
      typed.reject("input " + std::to_string(i) + " must be " + to_string(expected) + "; use cast");
  }
}

}  // namespace starling::programs
