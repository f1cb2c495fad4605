#include "optimizers/programs/graph/nodes.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

using attribute_kind = optimizers::onnx_attribute_kind;

constexpr std::array<std::string_view, 8> role_names{"backend", "model", "index", "aggregator",
                                                     "codec",   "data",  "peers", "protocol"};
constexpr std::string_view role_domain_prefix = "starling.";

const attribute& attribute_or_empty(const node& from, const char* name) {
  static const attribute empty;
  const auto found = from.attributes.find(name);
  return found == from.attributes.end() ? empty : found->second;
}

/// What a reader knows the node by: its given name, its columns, or its first result.
std::string label_of_node(const node& which) {
  if (!text_of(which, "name").empty()) return text_of(which, "name");
  std::string label;
  for (const char* list : {"names", "columns"})
    for (const auto& name : texts_of(which, list)) label += label.empty() ? name : ", " + name;
  return label.empty() && !which.outputs.empty() ? which.outputs.front() : label;
}

}  // namespace

std::string to_string(role which) {
  return std::string(role_names.at(static_cast<std::size_t>(which)));
}

std::optional<role> parse_role(std::string_view name) {
  const auto* found = std::find(role_names.begin(), role_names.end(), name);
  if (found == role_names.end()) return {};
  return static_cast<role>(found - role_names.begin());
}

std::string domain_of(role which) {
  return std::string(role_domain_prefix) + to_string(which);
}

std::optional<role> role_of(const node& call) {
  if (!call.domain.starts_with(role_domain_prefix)) return {};
  return parse_role(std::string_view(call.domain).substr(role_domain_prefix.size()));
}

attribute integer_attribute(std::int64_t value) {
  return {.whole = value, .kind = attribute_kind::integer};
}
attribute integers_attribute(sizes values) {
  return {.wholes = std::move(values), .kind = attribute_kind::integers};
}
attribute real_attribute(float value) {
  return {.real = value, .kind = attribute_kind::real};
}
attribute text_attribute(std::string value) {
  return {.text = std::move(value), .kind = attribute_kind::text};
}
attribute texts_attribute(std::vector<std::string> values) {
  return {.texts = std::move(values), .kind = attribute_kind::texts};
}
attribute tensor_attribute(tensor value) {
  return {.tensor = std::move(value), .kind = attribute_kind::tensor};
}

attribute graph_attribute(body value) {
  attribute made{.kind = attribute_kind::graph};
  made.graph.push_back(std::move(value));
  return made;
}

attribute types_attribute(const std::vector<tensor_type>& types) {
  std::vector<std::string> texts;
  for (const auto& type : types) texts.push_back(to_string(type));
  return texts_attribute(std::move(texts));
}

std::int64_t integer_of(const node& from, const char* name, std::int64_t fallback) {
  return from.attributes.contains(name) ? attribute_or_empty(from, name).whole : fallback;
}

const std::string& text_of(const node& from, const char* name) {
  return attribute_or_empty(from, name).text;
}

const std::vector<std::string>& texts_of(const node& from, const char* name) {
  return attribute_or_empty(from, name).texts;
}

const body& graph_of(const node& from, const char* name) {
  const auto& graphs = attribute_or_empty(from, name).graph;
  if (graphs.size() != 1)
    throw program_error(fault::malformed, describe(from) + " needs the graph " + name);
  return graphs.front();
}

std::vector<tensor_type> declared_results(const node& from) {
  std::vector<tensor_type> types;
  for (const auto& text : texts_of(from, "results")) {
    auto type = parse_tensor_type(text);
    if (!type)
      throw program_error(fault::type, describe(from) + " declares a result that is not a type; " +
                                           "a type reads like float64[rows,3]");
    types.push_back(std::move(*type));
  }
  return types;
}

bool is_standard(const node& which, std::string_view operation) {
  return which.domain.empty() && which.operation == operation;
}

bool is_starling(const node& which, std::string_view operation) {
  return which.domain == starling_domain && which.operation == operation;
}

bool is_exchange(const node& which) {
  return is_starling(which, "Broadcast") || is_starling(which, "Sum") ||
         is_starling(which, "Combine") || is_starling(which, "Send");
}

void for_each_node(const std::vector<node>& nodes, const std::function<void(const node&)>& visit) {
  for (const auto& each : nodes) {
    visit(each);
    for (const auto& entry : each.attributes)
      for (const auto& inner : entry.second.graph) for_each_node(inner.nodes, visit);
  }
}

void edit_each_node(std::vector<node>& nodes, const std::function<void(node&)>& edit) {
  for (auto& each : nodes) {
    edit(each);
    for (auto& entry : each.attributes)
      for (auto& inner : entry.second.graph) edit_each_node(inner.nodes, edit);
  }
}

std::string describe(const node& which) {
  auto text = which.operation.substr(0, name_bytes_max);
  if (const auto label = label_of_node(which); !label.empty())
    text += " \"" + label.substr(0, name_bytes_max) + '"';
  if (const auto& slot = text_of(which, "slot"); !slot.empty())
    text += " of slot \"" + slot.substr(0, name_bytes_max) + '"';
  if (!which.source.empty()) text += " at " + which.source.substr(0, name_bytes_max);
  return messages::printable(text);
}

bool is_identifier(std::string_view name) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  return !name.empty() && name.size() <= name_bytes_max &&
         name.find_first_not_of(allowed) == std::string_view::npos;
}

bool is_withholding(const node& which) {
  return is_starling(which, "Coarsen") || is_starling(which, "SmallCells") ||
         is_starling(which, "SmallGroups");
}

}  // namespace starling::programs
