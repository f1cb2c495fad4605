// Writes every message's fields in numerical order, as Protocol Buffers' own serializer does, so
// that other tools rewrite a file unchanged.

#include <protozero/pbf_writer.hpp>
#include <set>
#include <span>
#include <stdexcept>

#include "optimizers/onnx/format/onnx_fields.hpp"
#include "optimizers/onnx/format/onnx_file.hpp"

namespace starling::optimizers {

namespace {

using protozero::pbf_writer;

std::string encoded_tensor(const onnx_tensor& tensor, const std::string& name) {
  namespace tag = onnx_fields::tensor;
  std::string bytes;
  pbf_writer out(bytes);
  for (const auto size : tensor.shape) out.add_int64(tag::dims, size);
  out.add_int64(tag::data_type, static_cast<std::int64_t>(tensor.element()));
  if (!name.empty()) out.add_string(tag::name, name);
  const auto add_data = [&out](const auto& numbers) {
    const auto data = std::as_bytes(std::span(numbers));
    out.add_bytes(tag::raw_data, reinterpret_cast<const char*>(data.data()), data.size());
  };
  if (tensor.exact == onnx_element::float64) {
    add_data(tensor.doubles);
  } else if (tensor.exact == onnx_element::boolean || tensor.exact == onnx_element::uint8) {
    add_data(std::vector<std::uint8_t>(tensor.wholes.begin(), tensor.wholes.end()));
  } else if (tensor.whole) {
    add_data(tensor.wholes);
  } else {
    add_data(tensor.numbers);
  }
  return bytes;
}

/// `type`: null where it is not declared.
std::string encoded_port(const std::string& name, const onnx_port_type* type) {
  namespace tag = onnx_fields::value_info;
  std::string bytes;
  pbf_writer out(bytes);
  out.add_string(tag::name, name);
  if (type == nullptr) return bytes;
  std::string shape;
  std::size_t symbol = 0;
  for (const auto size : type->shape) {
    std::string dimension;
    if (size >= 0) {
      pbf_writer{dimension}.add_int64(tag::dim_value, size);
    } else if (symbol < type->symbols.size() && !type->symbols[symbol++].empty()) {
      pbf_writer{dimension}.add_string(tag::dim_param, type->symbols[symbol - 1]);
    }
    pbf_writer{shape}.add_message(tag::dim, dimension);
  }
  std::string tensor_type, any_type;
  pbf_writer{tensor_type}.add_int64(tag::elem_type, static_cast<std::int64_t>(type->element));
  pbf_writer{tensor_type}.add_message(tag::shape, shape);
  pbf_writer{any_type}.add_message(tag::tensor_type, tensor_type);
  out.add_message(tag::type, any_type);
  return bytes;
}

std::string encoded_subgraph(const onnx_body& graph);

std::string encoded_attribute(const std::string& name, const onnx_attribute& value) {
  namespace tag = onnx_fields::attribute;
  using kind = onnx_attribute_kind;
  if (value.kind == kind::undefined || (value.kind == kind::graph && value.graph.size() != 1)) {
    throw std::runtime_error("the attribute '" + name + "' has no kind or no value");
  }
  std::string bytes;
  pbf_writer out(bytes);
  out.add_string(tag::name, name);
  if (value.kind == kind::real) out.add_float(tag::f, value.real);
  if (value.kind == kind::integer) out.add_int64(tag::i, value.whole);
  if (value.kind == kind::text) out.add_string(tag::s, value.text);
  if (value.kind == kind::tensor) out.add_message(tag::t, encoded_tensor(value.tensor, {}));
  if (value.kind == kind::graph) out.add_message(tag::g, encoded_subgraph(value.graph.front()));
  if (value.kind == kind::integers) {
    for (const auto one : value.wholes) out.add_int64(tag::ints, one);
  }
  if (value.kind == kind::texts) {
    for (const auto& one : value.texts) out.add_string(tag::strings, one);
  }
  out.add_int64(tag::type, static_cast<std::int64_t>(value.kind));
  return bytes;
}

std::string encoded_node(const onnx_node& node) {
  namespace tag = onnx_fields::node;
  std::string bytes;
  pbf_writer out(bytes);
  for (const auto& name : node.inputs) out.add_string(tag::input, name);
  for (const auto& name : node.outputs) out.add_string(tag::output, name);
  out.add_string(tag::op_type, node.operation);
  for (const auto& [name, value] : node.attributes) {
    out.add_message(tag::attribute, encoded_attribute(name, value));
  }
  if (!node.source.empty()) out.add_string(tag::doc_string, node.source);
  if (!node.domain.empty()) out.add_string(tag::domain, node.domain);
  return bytes;
}

/// ONNX requires that a graph has a name.
std::string graph_name_or_default(const std::string& name) {
  return name.empty() ? "graph" : name;
}

std::string encoded_subgraph(const onnx_body& graph) {
  namespace tag = onnx_fields::graph;
  std::string bytes;
  pbf_writer out(bytes);
  for (const auto& node : graph.nodes) out.add_message(tag::node, encoded_node(node));
  out.add_string(tag::name, graph_name_or_default(graph.name));
  for (const auto& name : graph.inputs) out.add_message(tag::input, encoded_port(name, nullptr));
  for (const auto& name : graph.outputs) out.add_message(tag::output, encoded_port(name, nullptr));
  return bytes;
}

std::string encoded_main_graph(const onnx_file& file) {
  namespace tag = onnx_fields::graph;
  const auto declared = [&file](const std::string& name, const onnx_port_type* otherwise) {
    const auto found = file.port_types.find(name);
    return encoded_port(name, found == file.port_types.end() ? otherwise : &found->second);
  };
  std::string bytes;
  pbf_writer out(bytes);
  for (const auto& node : file.nodes) out.add_message(tag::node, encoded_node(node));
  out.add_string(tag::name, graph_name_or_default(file.name));
  for (const auto& [name, tensor] : file.constants) {
    out.add_message(tag::initializer, encoded_tensor(tensor, name));
  }
  for (const auto& input : file.inputs) {
    onnx_port_type type{input.whole ? onnx_element::int64 : onnx_element::float32};
    for (const auto size : input.shape) type.shape.push_back(size == 0 ? -1 : size);
    out.add_message(tag::input, declared(input.name, &type));
  }
  for (const auto& name : file.outputs) out.add_message(tag::output, declared(name, nullptr));
  return bytes;
}

void collect_domains(const std::vector<onnx_node>& nodes, std::set<std::string>& domains) {
  for (const auto& node : nodes) {
    domains.insert(node.domain);
    for (const auto& [name, value] : node.attributes) {
      for (const auto& graph : value.graph) collect_domains(graph.nodes, domains);
    }
  }
}

void add_imports(pbf_writer& out, std::uint32_t field, const std::set<std::string>& domains,
                 std::int64_t standard_version) {
  for (const auto& domain : domains) {
    pbf_writer entry(out, field);
    entry.add_string(onnx_fields::operator_set::domain, domain);
    entry.add_int64(onnx_fields::operator_set::version, domain.empty() ? standard_version : 1);
  }
}

std::string encoded_function(const onnx_body& function, std::int64_t standard_version) {
  namespace tag = onnx_fields::function;
  std::string bytes;
  pbf_writer out(bytes);
  out.add_string(tag::name, function.name);
  for (const auto& name : function.inputs) out.add_string(tag::input, name);
  for (const auto& name : function.outputs) out.add_string(tag::output, name);
  for (const auto& node : function.nodes) out.add_message(tag::node, encoded_node(node));
  std::set<std::string> domains{""};
  collect_domains(function.nodes, domains);
  add_imports(out, tag::opset_import, domains, standard_version);
  out.add_string(tag::domain, function.domain);
  return bytes;
}

}  // namespace

std::string write_onnx(const onnx_file& file) {
  namespace tag = onnx_fields::model;
  constexpr std::int64_t first_ir_with_functions = 8;
  constexpr std::int64_t default_version = 17;
  const auto version = file.version == 0 ? default_version : file.version;
  std::set<std::string> domains{""};
  collect_domains(file.nodes, domains);
  for (const auto& function : file.functions) {
    domains.insert(function.domain);
    collect_domains(function.nodes, domains);
  }
  std::string bytes;
  pbf_writer out(bytes);
  out.add_int64(tag::ir_version, first_ir_with_functions);
  out.add_string(tag::producer_name, "starling");
  out.add_message(tag::graph, encoded_main_graph(file));
  add_imports(out, tag::opset_import, domains, version);
  for (const auto& [key, value] : file.notes) {
    pbf_writer entry(out, tag::metadata_props);
    entry.add_string(onnx_fields::entry::key, key);
    entry.add_string(onnx_fields::entry::value, value);
  }
  for (const auto& function : file.functions) {
    out.add_message(tag::functions, encoded_function(function, version));
  }
  return bytes;
}

}  // namespace starling::optimizers
