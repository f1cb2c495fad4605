#include "optimizers/onnx/format/onnx_graph.hpp"

namespace starling::optimizers {

namespace {

// Fields and values of onnx.proto.
constexpr std::int64_t ir_version = 8;
constexpr std::int64_t operators_version = 17;
constexpr std::int64_t type_float = 1;
constexpr std::int64_t type_int64 = 7;
constexpr std::int64_t attribute_float = 1;
constexpr std::int64_t attribute_int = 2;
constexpr std::int64_t attribute_ints = 7;

std::string_view raw(const void* data, std::size_t bytes) {
  return {static_cast<const char*>(data), bytes};
}

protobuf_text tensor(const std::string& name, const onnx_graph::sizes& shape, std::int64_t type,
                     std::string_view bytes) {
  protobuf_text out;
  for (const auto size : shape) out.number(1, size);
  out.number(2, type).text(8, name).text(9, bytes);
  return out;
}

protobuf_text attribute_of(const std::string& name, const onnx_graph::attribute& value) {
  protobuf_text out;
  out.text(1, name);
  if (const auto* real = std::get_if<float>(&value)) {
    out.single(2, *real).number(20, attribute_float);
  } else if (const auto* whole = std::get_if<std::int64_t>(&value)) {
    out.number(3, *whole).number(20, attribute_int);
  } else {
    for (const auto one : std::get<onnx_graph::sizes>(value)) out.number(8, one);
    out.number(20, attribute_ints);
  }
  return out;
}

protobuf_text value_info(const onnx_graph::port& port) {
  protobuf_text shape;
  for (const auto size : port.shape) {
    protobuf_text extent;
    if (size < 0) extent.text(2, "examples");
    if (size >= 0) extent.number(1, size);
    shape.message(1, extent);
  }
  protobuf_text kind;
  kind.number(1, port.whole_numbers ? type_int64 : type_float).message(2, shape);
  protobuf_text type;
  type.message(1, kind);
  protobuf_text out;
  out.text(1, port.name).message(2, type);
  return out;
}

}  // namespace

std::string onnx_graph::add(const std::string& operation, const std::vector<std::string>& inputs,
                            const attributes& with) {
  auto name = next_name();
  protobuf_text node;
  for (const auto& input : inputs) node.text(1, input);
  node.text(2, name).text(3, name).text(4, operation);
  for (const auto& [key, value] : with) node.message(5, attribute_of(key, value));
  graph_.message(1, node);
  return name;
}

std::string onnx_graph::constant(const sizes& shape, std::span<const float> values) {
  auto name = next_name();
  graph_.message(5, tensor(name, shape, type_float, raw(values.data(), values.size_bytes())));
  return name;
}

std::string onnx_graph::constant(const sizes& values) {
  auto name = next_name();
  graph_.message(5, tensor(name, {static_cast<std::int64_t>(values.size())}, type_int64,
                           raw(values.data(), values.size() * sizeof(std::int64_t))));
  return name;
}

std::string onnx_graph::file(const port& input, const std::string& last, const port& output,
                             const std::map<std::string, std::string>& notes) const {
  protobuf_text graph = graph_;
  protobuf_text renames;
  renames.text(1, last).text(2, output.name).text(3, output.name).text(4, "Identity");
  graph.message(1, renames).text(2, "starling");
  graph.message(11, value_info(input)).message(12, value_info(output));
  protobuf_text operators;
  operators.text(1, "").number(2, operators_version);
  protobuf_text model;
  model.number(1, ir_version).text(2, "starling").message(7, graph).message(8, operators);
  for (const auto& [key, value] : notes) {
    protobuf_text note;
    note.text(1, key).text(2, value);
    model.message(14, note);
  }
  return model.bytes();
}

}  // namespace starling::optimizers
