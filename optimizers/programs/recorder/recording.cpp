#include "optimizers/programs/recorder/recording.hpp"

#include <algorithm>
#include <cctype>

#include "optimizers/programs/graph/signature.hpp"

namespace starling::programs {

std::string graph::recording::source_of(source_line at) const {
  const auto source = find_source ? find_source() : at.file + (':' + std::to_string(at.line));
  return source.substr(source.find_last_of('/') + 1);  // the same bytes from every directory
}

std::string graph::recording::define(const std::string& operation, inferred_type type) {
  std::string name;
  for (const unsigned char letter : operation) name += static_cast<char>(std::tolower(letter));
  name += '_' + std::to_string(types.size());
  types.emplace(name, std::move(type));
  scopes.back().defined.insert(name);
  return name;
}

std::vector<std::string> graph::recording::names_of(const values& used, const graph& owner,
                                                    source_line at) const {
  std::vector<std::string> names;
  for (const auto& each : used) {
    auto within = scopes.rbegin();
    while (!within->defined.contains(each.name()) && within->sees_outer_values) ++within;
    if (&each.owner() != &owner || !within->defined.contains(each.name()))
      throw program_error(fault::malformed,
                          source_of(at) + ": the value " + each.name() +
                              " belongs to another module, loop or branch; pass it as an "
                              "argument, or return it");
    names.push_back(each.name());
  }
  return names;
}

std::vector<graph::recording::inferred_type> graph::recording::infer(const node& call) const {
  typed_call typed{call, {}, {}};
  for (const auto& name : call.inputs) {
    const auto& type = types.at(name);
    if (!std::holds_alternative<tensor_type>(type)) return std::vector(call.outputs.size(), type);
    typed.inputs.push_back(std::get<tensor_type>(type));
    const auto constant = integer_constants.find(name);
    typed.constants.push_back(constant == integer_constants.end() ? nullptr : &constant->second);
  }
  try {
    const auto results = result_types(typed);
    return {results.begin(), results.end()};
  } catch (const program_error& error) {
    return std::vector(call.outputs.size(), inferred_type{error});
  }
}

values graph::recording::append_like(graph& owner, node added,
                                     const std::vector<std::string>& like) {
  values results;
  for (const auto& name : like) {
    added.outputs.push_back(define(added.operation, types.at(name)));
    results.emplace_back(owner, added.outputs.back());
  }
  scopes.back().contents.nodes.push_back(std::move(added));
  return results;
}

void graph::recording::open_scope(const std::string& name, bool sees_outer_values) {
  if (scopes.size() > nesting_max)
    throw program_error(fault::malformed, "modules, loops and branches nest at most " +
                                              std::to_string(nesting_max) + " deep, at " + name);
  scopes.push_back({{.name = name}, sees_outer_values});
}

value graph::recording::add_input(graph& owner, inferred_type type) {
  auto& inputs = scopes.back().contents.inputs;
  inputs.push_back(define("input", std::move(type)));
  return {owner, inputs.back()};
}

body graph::recording::close_scope(graph& owner, const values& results, source_line at) {
  std::vector<std::string> outputs;
  for (auto name : names_of(results, owner, at)) {
    // ONNX wants each output to be a distinct result of the graph's own nodes.
    const auto& own = scopes.back();
    if (!own.defined.contains(name) || std::count(outputs.begin(), outputs.end(), name) > 0 ||
        std::count(own.contents.inputs.begin(), own.contents.inputs.end(), name) > 0)
      name = owner.record("", "Identity", {value(owner, name)}, {}, 1, at).front().name();
    outputs.push_back(name);
  }
  auto closed = std::move(scopes.back().contents);
  closed.outputs = std::move(outputs);
  scopes.pop_back();
  return closed;
}

node graph::recording::record_function(graph& owner, const std::string& name,
                                       const module::nested_body& records, const values& arguments,
                                       source_line at) {
  node call{.operation = name,
            .inputs = names_of(arguments, owner, at),
            .domain = module_domain,
            .source = source_of(at)};
  open_scope(name, false);
  values parameters;
  for (const auto& argument : call.inputs)
    parameters.push_back(add_input(owner, types.at(argument)));
  auto results = records(owner, parameters);
  // ONNX has no node without inputs and outputs.
  if (results.empty()) results.push_back(owner.scalar(1, element::boolean, at));
  auto function = close_scope(owner, results, at);
  const auto is_taken = [&call](const body& other) { return other.name == call.operation; };
  for (int n = 2; std::any_of(file.functions.begin(), file.functions.end(), is_taken); ++n)
    call.operation = name + '.' + std::to_string(n);
  function.name = call.operation;
  function.domain = module_domain;
  file.functions.push_back(std::move(function));
  return call;
}

void graph::recording::record_setup(graph& owner, const module& of, source_line at) {
  if (!of.setup_ || !modules_set_up.insert(of.name_).second) return;
  const auto records = [&of](graph& inner, const values&) {
    of.setup_(inner);
    return values{};
  };
  auto call = record_function(owner, of.name_ + ".setup", records, {}, at);
  call.outputs.push_back(define("setup", tensor_type{element::boolean}));
  file.nodes.push_back(std::move(call));
}

}  // namespace starling::programs
