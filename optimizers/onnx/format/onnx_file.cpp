#include "optimizers/onnx/format/onnx_file.hpp"

#include <algorithm>
#include <cstring>
#include <protozero/pbf_reader.hpp>
#include <stdexcept>
#include <utility>
#include "optimizers/onnx/format/onnx_fields.hpp"

namespace starling::optimizers {

namespace {

constexpr std::uint64_t tensor_numbers_max = std::uint64_t{1} << 30U;

/// TensorProto.DataType, as far as it is understood.
enum data_type : std::int64_t {
  real32 = 1,
  byte = 2,
  signed_byte = 3,
  whole32 = 6,
  whole64 = 7,
  truth = 9,
  real64 = 11
};

using protozero::pbf_reader;
using protozero::pbf_wire_type;

pbf_reader fields_of(std::string_view message) {
  return {message.data(), message.size()};
}

/// Returns a copy from which the value can be read. protozero only asserts the wire type, so every
/// value is read through this check.
pbf_reader checked(const pbf_reader& field, pbf_wire_type expected) {
  if (field.has_wire_type(expected)) return field;
  throw std::runtime_error("it is damaged: field " + std::to_string(field.tag()) +
                           " of a message has a wire type that ONNX does not give it");
}

std::string_view bytes_in(const pbf_reader& field) {
  const auto view = checked(field, pbf_wire_type::length_delimited).get_view();
  return {view.data(), view.size()};
}

std::int64_t integer_in(const pbf_reader& field) {
  return checked(field, pbf_wire_type::varint).get_int64();
}

float float_in(const pbf_reader& field) {
  return checked(field, pbf_wire_type::fixed32).get_float();
}

/// A repeated integer, packed or not.
void add_integers(pbf_reader field, std::vector<std::int64_t>& to) {
  if (!field.has_wire_type(pbf_wire_type::length_delimited)) return to.push_back(integer_in(field));
  for (const auto one : field.get_packed_int64()) to.push_back(one);
}

template <class Stored, class Number>
void add_stored(std::string_view bytes, std::vector<Number>& to) {
  for (std::size_t at = 0; at + sizeof(Stored) <= bytes.size(); at += sizeof(Stored)) {
    Stored one;
    std::memcpy(&one, bytes.data() + at, sizeof one);
    to.push_back(static_cast<Number>(one));
  }
}

void add_raw(std::string_view bytes, std::int64_t of, onnx_tensor& to) {
  switch (of) {
    case real32:
      return add_stored<float>(bytes, to.numbers);
    case real64:
      return add_stored<double>(bytes, to.numbers);
    case whole64:
      return add_stored<std::int64_t>(bytes, to.wholes);
    case whole32:
      return add_stored<std::int32_t>(bytes, to.wholes);
    case signed_byte:
      return add_stored<std::int8_t>(bytes, to.wholes);
    default:
      return add_stored<std::uint8_t>(bytes, to.wholes);
  }
}

/// The inner message with that number; empty where there is none.
std::string_view inside(std::string_view bytes, std::uint32_t number) {
  auto field = fields_of(bytes);
  return field.next(number) ? bytes_in(field) : std::string_view();
}

void add_entry(std::string_view bytes, std::map<std::string, std::string>& to) {
  to.emplace(inside(bytes, onnx_fields::entry::key), inside(bytes, onnx_fields::entry::value));
}

void check_size(const onnx_tensor& tensor) {
  std::uint64_t count = 1;
  for (const auto size : tensor.shape) {
    if (size < 0 || static_cast<std::uint64_t>(size) > tensor_numbers_max) {
      count = tensor_numbers_max + 1;
    }
    if (count <= tensor_numbers_max) count *= static_cast<std::uint64_t>(size);
  }
  if (count != tensor.size()) {
    throw std::runtime_error("a tensor has not as many numbers as its shape");
  }
}

onnx_tensor tensor_of(std::string_view bytes, std::string* name, const onnx_data_reader& external) {
  namespace tag = onnx_fields::tensor;
  onnx_tensor out;
  std::int64_t of = 0;
  std::string_view raw;
  std::map<std::string, std::string> reference;
  for (auto f = fields_of(bytes); f.next(); f.skip()) {
    const bool packed = f.has_wire_type(pbf_wire_type::length_delimited);
    if (f.tag() == tag::dims) add_integers(f, out.shape);
    if (f.tag() == tag::data_type) of = integer_in(f);
    if (f.tag() == tag::name && name != nullptr) *name = bytes_in(f);
    if (f.tag() == tag::raw_data) raw = bytes_in(f);
    if (f.tag() == tag::int32_data || f.tag() == tag::int64_data) add_integers(f, out.wholes);
    if (f.tag() == tag::float_data && packed) add_stored<float>(bytes_in(f), out.numbers);
    if (f.tag() == tag::float_data && !packed) out.numbers.push_back(float_in(f));
    if (f.tag() == tag::double_data && packed) add_stored<double>(bytes_in(f), out.numbers);
    if (f.tag() == tag::external_data) add_entry(bytes_in(f), reference);
  }
  constexpr std::int64_t known[] = {real32, byte, signed_byte, whole32, whole64, truth, real64};
  if (std::ranges::find(known, of) == std::end(known)) {
    throw std::runtime_error("it holds numbers of type " + std::to_string(of) +
                             " (accepted: float, double, int8, int32, int64, uint8, bool)");
  }
  out.whole = of != real32 && of != real64;
  if (reference.empty()) {
    add_raw(raw, of, out);
  } else if (external) {
    add_raw(external(reference), of, out);
  } else {
    throw std::runtime_error("its numbers are in another file");
  }
  check_size(out);
  return out;
}

std::pair<std::string, onnx_attribute> read_attribute(std::string_view bytes,
                                                      const onnx_data_reader& external) {
  namespace tag = onnx_fields::attribute;
  std::pair<std::string, onnx_attribute> out;
  for (auto f = fields_of(bytes); f.next(); f.skip()) {
    if (f.tag() == tag::name) out.first = bytes_in(f);
    if (f.tag() == tag::f) out.second.real = float_in(f);
    if (f.tag() == tag::i) out.second.whole = integer_in(f);
    if (f.tag() == tag::s) out.second.text = bytes_in(f);
    if (f.tag() == tag::t) out.second.tensor = tensor_of(bytes_in(f), nullptr, external);
    if (f.tag() == tag::g) throw std::runtime_error("it has loops or branches");
    if (f.tag() == tag::ints) add_integers(f, out.second.wholes);
    if (f.tag() == tag::strings) out.second.texts.emplace_back(bytes_in(f));
  }
  return out;
}

onnx_node node_of(std::string_view bytes, const onnx_data_reader& external) {
  namespace tag = onnx_fields::node;
  onnx_node out;
  for (auto f = fields_of(bytes); f.next(); f.skip()) {
    if (f.tag() == tag::input) out.inputs.emplace_back(bytes_in(f));
    if (f.tag() == tag::output) out.outputs.emplace_back(bytes_in(f));
    if (f.tag() == tag::op_type) out.operation = bytes_in(f);
    if (f.tag() == tag::attribute) out.attributes.insert(read_attribute(bytes_in(f), external));
    if (f.tag() == tag::domain && !bytes_in(f).empty() && bytes_in(f) != "ai.onnx") {
      throw std::runtime_error("it has operators of '" + std::string(bytes_in(f)) + "'");
    }
  }
  return out;
}

onnx_file::input port_of(std::string_view bytes) {
  namespace tag = onnx_fields::value_info;
  onnx_file::input out{std::string(inside(bytes, tag::name)), {}, false};
  const auto type = inside(inside(bytes, tag::type), tag::tensor_type);
  for (auto f = fields_of(type); f.next(tag::elem_type); f.skip()) {
    out.whole = integer_in(f) == whole64 || integer_in(f) == whole32;
  }
  for (auto f = fields_of(inside(type, tag::shape)); f.next(tag::dim); f.skip()) {
    auto size = fields_of(bytes_in(f));  // a named dimension has no value
    out.shape.push_back(size.next(tag::dim_value) ? integer_in(size) : 0);
  }
  return out;
}

void read_graph(std::string_view bytes, const onnx_data_reader& external, onnx_file& to) {
  namespace tag = onnx_fields::graph;
  for (auto f = fields_of(bytes); f.next(); f.skip()) {
    if (f.tag() == tag::node) to.nodes.push_back(node_of(bytes_in(f), external));
    if (f.tag() == tag::input) to.inputs.push_back(port_of(bytes_in(f)));
    if (f.tag() == tag::output) {
      to.outputs.emplace_back(inside(bytes_in(f), onnx_fields::value_info::name));
    }
    if (f.tag() != tag::initializer) continue;
    std::string name;
    auto tensor = tensor_of(bytes_in(f), &name, external);
    to.constants.emplace(std::move(name), std::move(tensor));
  }
  std::erase_if(to.inputs, [&](const auto& one) { return to.constants.contains(one.name); });
}

onnx_file read_model_proto(std::string_view bytes, const onnx_data_reader& external) {
  namespace tag = onnx_fields::model;
  namespace set = onnx_fields::operator_set;
  onnx_file out;
  for (auto f = fields_of(bytes); f.next(); f.skip()) {
    if (f.tag() == tag::graph) read_graph(bytes_in(f), external, out);
    if (f.tag() == tag::metadata_props) add_entry(bytes_in(f), out.notes);
    if (f.tag() != tag::opset_import || !inside(bytes_in(f), set::domain).empty()) continue;
    for (auto one = fields_of(bytes_in(f)); one.next(set::version); one.skip()) {
      out.version = integer_in(one);
    }
  }
  if (out.nodes.empty() || out.outputs.empty()) throw std::runtime_error("it has no operators");
  return out;
}

/// Calls `read`, and turns protozero's exceptions into sentences.
template <class Read>
auto translating_errors(Read read) {
  try {
    return read();
  } catch (const protozero::end_of_buffer_exception&) {
    throw std::runtime_error("it is cut");
  } catch (const protozero::exception&) {
    throw std::runtime_error("it is no message of Protocol Buffers");
  }
}

}  // namespace

onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external) {
  return translating_errors([&] { return read_model_proto(bytes, external); });
}

onnx_tensor read_onnx_tensor(std::string_view bytes) {
  return translating_errors([&] { return tensor_of(bytes, nullptr, {}); });
}

}  // namespace starling::optimizers
