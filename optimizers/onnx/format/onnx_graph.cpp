#include "optimizers/onnx/format/onnx_graph.hpp"

#include <protozero/pbf_writer.hpp>

#include "optimizers/onnx/format/onnx_fields.hpp"

namespace starling::optimizers {

namespace {

using protozero::pbf_writer;

// Values of onnx.proto.
constexpr std::int64_t ir_version = 8;
constexpr std::int64_t operators_version = 17;
constexpr std::int64_t type_float = 1;
constexpr std::int64_t type_int64 = 7;
constexpr std::int64_t attribute_float = 1;
constexpr std::int64_t attribute_int = 2;
constexpr std::int64_t attribute_ints = 7;

void write_tensor(std::string& to, const std::string& name, const onnx_graph::sizes& shape,
                  std::int64_t type, std::span<const std::byte> data) {
  namespace tag = onnx_fields::tensor;
  pbf_writer graph(to);
  pbf_writer out(graph, onnx_fields::graph::initializer);
  for (const auto size : shape) out.add_int64(tag::dims, size);
  out.add_int64(tag::data_type, type);
  out.add_string(tag::name, name);
  out.add_bytes(tag::raw_data, reinterpret_cast<const char*>(data.data()), data.size());
}

void write_attribute(pbf_writer& node, const std::string& name,
                     const onnx_graph::attribute& value) {
  namespace tag = onnx_fields::attribute;
  pbf_writer out(node, onnx_fields::node::attribute);
  out.add_string(tag::name, name);
  if (const auto* real = std::get_if<float>(&value)) {
    out.add_float(tag::f, *real);
    out.add_int64(tag::type, attribute_float);
  } else if (const auto* integer = std::get_if<std::int64_t>(&value)) {
    out.add_int64(tag::i, *integer);
    out.add_int64(tag::type, attribute_int);
  } else {
    for (const auto one : std::get<onnx_graph::sizes>(value)) out.add_int64(tag::ints, one);
    out.add_int64(tag::type, attribute_ints);
  }
}

void write_node(std::string& to, const std::string& name, const std::string& operation,
                const std::vector<std::string>& inputs, const onnx_graph::attributes& with) {
  namespace tag = onnx_fields::node;
  pbf_writer graph(to);
  pbf_writer out(graph, onnx_fields::graph::node);
  for (const auto& input : inputs) out.add_string(tag::input, input);
  out.add_string(tag::output, name);
  out.add_string(tag::name, name);
  out.add_string(tag::op_type, operation);
  for (const auto& [key, value] : with) write_attribute(out, key, value);
}

void write_port(pbf_writer& graph, std::uint32_t field, const onnx_graph::port& port) {
  namespace tag = onnx_fields::value_info;
  std::string shape;  // a nested writer would drop the empty shape of a scalar
  pbf_writer dimensions(shape);
  for (const auto size : port.shape) {
    pbf_writer dimension(dimensions, tag::dim);
    if (size < 0) dimension.add_string(tag::dim_param, "examples");
    if (size >= 0) dimension.add_int64(tag::dim_value, size);
  }
  pbf_writer out(graph, field);
  out.add_string(tag::name, port.name);
  pbf_writer type(out, tag::type);
  pbf_writer tensor_type(type, tag::tensor_type);
  tensor_type.add_int64(tag::elem_type, port.whole_numbers ? type_int64 : type_float);
  tensor_type.add_message(tag::shape, shape);
}

}  // namespace

std::string onnx_graph::add(const std::string& operation, const std::vector<std::string>& inputs,
                            const attributes& with) {
  auto name = next_name();
  write_node(graph_, name, operation, inputs, with);
  return name;
}

std::string onnx_graph::constant(const sizes& shape, std::span<const float> values) {
  auto name = next_name();
  write_tensor(graph_, name, shape, type_float, std::as_bytes(values));
  return name;
}

std::string onnx_graph::constant(const sizes& values) {
  auto name = next_name();
  write_tensor(graph_, name, {std::ssize(values)}, type_int64, std::as_bytes(std::span(values)));
  return name;
}

std::string onnx_graph::file(const port& input, const std::string& last, const port& output,
                             const std::map<std::string, std::string>& notes) const {
  namespace tag = onnx_fields::model;
  std::string graph_bytes = graph_;
  write_node(graph_bytes, output.name, "Identity", {last}, {});
  pbf_writer graph(graph_bytes);
  graph.add_string(onnx_fields::graph::name, "starling");
  write_port(graph, onnx_fields::graph::input, input);
  write_port(graph, onnx_fields::graph::output, output);
  std::string bytes;
  pbf_writer out(bytes);
  out.add_int64(tag::ir_version, ir_version);
  out.add_string(tag::producer_name, "starling");
  out.add_message(tag::graph, graph_bytes);
  pbf_writer operators(out, tag::opset_import);
  operators.add_string(onnx_fields::operator_set::domain, "");
  operators.add_int64(onnx_fields::operator_set::version, operators_version);
  operators.commit();
  for (const auto& [key, value] : notes) append_onnx_metadata(bytes, key, value);
  return bytes;
}

void append_onnx_metadata(std::string& bytes, const std::string& key, const std::string& value) {
  pbf_writer file(bytes);
  pbf_writer entry(file, onnx_fields::model::metadata_props);
  entry.add_string(onnx_fields::entry::key, key);
  entry.add_string(onnx_fields::entry::value, value);
}

}  // namespace starling::optimizers
