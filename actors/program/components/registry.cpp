#include "actors/program/components/registry.hpp"

#include <map>
#include <stdexcept>
#include <utility>

#include "actors/program/components/bundled_components.hpp"

namespace starling::programs {

namespace {

std::map<std::pair<role, std::string>, component_type>& registered_components() {
  static std::map<std::pair<role, std::string>, component_type> all;
  return all;
}

std::map<std::pair<std::string, std::string>, operator_type>& registered_operators() {
  static std::map<std::pair<std::string, std::string>, operator_type> all;
  return all;
}

std::vector<component_type> library_components() {
  std::vector<component_type> all;
  add_data_components(all);
  add_learning_components(all);
  add_index_components(all);
  add_network_components(all);
  for (auto& type : all) {
    if (!type.added_operations) type.added_operations.emplace();
  }
  return all;
}

}  // namespace

void register_component(const component_type& type) {
  if (!is_identifier(type.name) || !type.make) {
    throw std::invalid_argument("the component '" + type.name +
                                "' needs a name of letters, digits, _, - and ., and a factory");
  }
  // A policy allows components by their names, so no two roles share one.
  for (const auto& known : component_types()) {
    if (known.name == type.name && !registered_components().contains({type.kind, type.name})) {
      throw std::invalid_argument("the component name '" + type.name + "' is taken");
    }
  }
  registered_components()[{type.kind, type.name}] = type;
}

void register_operator(const operator_type& type) {
  if (!is_identifier(type.domain) || type.domain.starts_with(starling_domain) ||
      type.domain.starts_with("ai.onnx") || !is_identifier(type.name) || !type.infer ||
      !type.compute) {
    throw std::invalid_argument("the operator '" + type.name +
                                "' needs a domain of its own, a name, `infer` and `compute`");
  }
  const std::pair key{type.domain, type.name};
  const auto earlier = registered_operators().find(key);
  if (earlier == registered_operators().end()) {
    const auto infer = [key](const typed_call& call) {
      return registered_operators().at(key).infer(call);
    };
    known_operators().add(type.domain, type.name,
                          {infer, type.row_wise ? flow::row_wise : flow::passes});
  } else if (earlier->second.row_wise != type.row_wise) {
    throw std::invalid_argument("the operator '" + type.name + "' cannot change `row_wise`");
  }
  registered_operators()[key] = type;
}

std::vector<component_type> component_types() {
  auto all = library_components();
  for (const auto& entry : registered_components()) all.push_back(entry.second);
  return all;
}

std::optional<component_type> find_component(role kind, const std::string& name) {
  for (auto& type : component_types()) {
    if (type.kind == kind && type.name == name) return std::move(type);
  }
  return std::nullopt;
}

std::optional<optimizers::custom_operator> find_registered_operator(const node& call) {
  const auto found = registered_operators().find({call.domain, call.operation});
  if (found == registered_operators().end()) return std::nullopt;
  return optimizers::custom_operator{found->second.compute, found->second.row_wise};
}

}  // namespace starling::programs
