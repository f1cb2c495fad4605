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
      return to.exact ? add_stored<double>(bytes, to.doubles)
                      : add_stored<double>(bytes, to.numbers);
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
  const auto stored = tensor.numbers.size() + tensor.wholes.size() + tensor.doubles.size();
  if (count != tensor.size() || count != stored) {
    throw std::runtime_error("a tensor has not as many numbers as its shape");
  }
}

/// Sets the element type of an empty tensor.
void set_data_type(std::int64_t of, bool exact, onnx_tensor& to) {
  constexpr std::int64_t known[] = {real32, byte, signed_byte, whole32, whole64, truth, real64};
  if (std::ranges::find(known, of) == std::end(known)) {
    throw std::runtime_error("it holds numbers of type " + std::to_string(of) +
                             " (accepted: float, double, int8, int32, int64, uint8, bool)");
  }
  to.whole = of != real32 && of != real64;
  if (exact && (of == real64 || of == byte || of == truth))
    to.exact = static_cast<onnx_element>(of);
}

void check_integer_range(const onnx_tensor& tensor) {
  const std::int64_t largest = tensor.exact == onnx_element::boolean ? 1 : 255;
  const auto outside = [largest](std::int64_t x) { return x < 0 || x > largest; };
  if (tensor.exact && std::ranges::any_of(tensor.wholes, outside)) {
    throw std::runtime_error("a tensor holds a number that its type does not have");
  }
}

/// The last value of an integer field; 0 where there is none.
std::int64_t integer_inside(std::string_view bytes, std::uint32_t number) {
  std::int64_t out = 0;
  for (auto f = fields_of(bytes); f.next(number); f.skip()) out = integer_in(f);
  return out;
}

/// Reads the messages of one file. An `exact` reader keeps all types and counts what it reads.
class message_reader {
 public:
  message_reader(bool exact, onnx_data_reader external, bool outline = false)
      : exact_(exact), outline_(outline), external_(std::move(external)) {}

  onnx_file model(std::string_view bytes) {
    namespace tag = onnx_fields::model;
    namespace set = onnx_fields::operator_set;
    onnx_file out;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      count_item();
      if (f.tag() == tag::graph) main_graph(bytes_in(f), out);
      if (f.tag() == tag::metadata_props) add_entry(bytes_in(f), out.notes);
      if (f.tag() == tag::functions && exact_) out.functions.push_back(function(bytes_in(f)));
      if (f.tag() != tag::opset_import || !inside(bytes_in(f), set::domain).empty()) continue;
      out.version = integer_inside(bytes_in(f), set::version);
    }
    std::erase_if(out.inputs, [&](const auto& one) { return out.constants.contains(one.name); });
    if (exact_ ? out.version == 0 : out.nodes.empty() || out.outputs.empty()) {
      throw std::runtime_error("it has no operators");
    }
    return out;
  }

  onnx_tensor tensor(std::string_view bytes) {
    namespace tag = onnx_fields::tensor;
    onnx_tensor out;
    const auto of = integer_inside(bytes, tag::data_type);
    if (!outline_) set_data_type(of, exact_, out);
    std::string_view raw;
    std::map<std::string, std::string> reference;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      const bool packed = f.has_wire_type(pbf_wire_type::length_delimited);
      if (f.tag() == tag::dims) integers(f, out.shape);
      if (f.tag() == tag::raw_data) raw = bytes_in(f);
      if (f.tag() == tag::int32_data || f.tag() == tag::int64_data) integers(f, out.wholes);
      if (f.tag() == tag::float_data && packed) raw_numbers(bytes_in(f), real32, out);
      if (f.tag() == tag::float_data && !packed) out.numbers.push_back(float_in(f));
      if (f.tag() == tag::double_data && packed) raw_numbers(bytes_in(f), real64, out);
      if (f.tag() != tag::external_data) continue;
      if (!external_) throw std::runtime_error("its numbers are in another file");
      add_entry(bytes_in(f), reference);
    }
    if (outline_ && !reference.empty()) external_(reference);
    if (outline_) return {};
    if (reference.empty()) {
      raw_numbers(raw, of, out);
    } else {
      add_raw(external_(reference), of, out);
    }
    check_size(out);
    check_integer_range(out);
    return out;
  }

 private:
  void count_item() {
    if (!exact_ || ++items_ <= onnx_items_max) return;
    throw std::runtime_error("it has more than " + std::to_string(onnx_items_max) +
                             " nodes, attributes and names");
  }

  /// Called before the memory is taken.
  void count_numbers(std::size_t more) {
    if (!exact_ || (numbers_ += more) <= onnx_numbers_max) return;
    throw std::runtime_error("it has more than " + std::to_string(onnx_numbers_max) + " numbers");
  }

  void integers(pbf_reader field, std::vector<std::int64_t>& to) {
    const bool packed = field.has_wire_type(pbf_wire_type::length_delimited);
    count_numbers(packed && exact_ ? pbf_reader(field).get_packed_int64().size() : 1);
    add_integers(field, to);
  }

  void raw_numbers(std::string_view bytes, std::int64_t of, onnx_tensor& to) {
    const bool wide = of == real64 || of == whole64;
    count_numbers(bytes.size() / (wide ? 8 : of == real32 || of == whole32 ? 4 : 1));
    add_raw(bytes, of, to);
  }

  onnx_attribute attribute(std::string_view bytes, std::size_t depth) {
    namespace tag = onnx_fields::attribute;
    onnx_attribute out;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      if (f.tag() == tag::f) out.real = float_in(f);
      if (f.tag() == tag::i) out.whole = integer_in(f);
      if (f.tag() == tag::s) out.text = bytes_in(f);
      if (f.tag() == tag::t) out.tensor = tensor(bytes_in(f));
      if (f.tag() == tag::g && out.graph.empty()) {
        out.graph.push_back(subgraph(bytes_in(f), depth + 1));
      }
      if (f.tag() == tag::ints) integers(f, out.wholes);
      if (f.tag() == tag::ref_attr_name && exact_) {
        throw std::runtime_error("it has functions with attributes");
      }
      if (f.tag() != tag::strings) continue;
      count_item();
      out.texts.emplace_back(bytes_in(f));
    }
    if (!exact_) return out;
    return of_one_kind(std::move(out), integer_inside(bytes, tag::type));
  }

  /// Keeps only the member that the kind names, so that no two readers can see different values.
  static onnx_attribute of_one_kind(onnx_attribute all, std::int64_t number) {
    using enum onnx_attribute_kind;
    const auto is = [number](auto kind) { return number == static_cast<std::int64_t>(kind); };
    if (is(real)) return {.real = all.real, .kind = real};
    if (is(integer)) return {.whole = all.whole, .kind = integer};
    if (is(integers)) return {.wholes = std::move(all.wholes), .kind = integers};
    if (is(text)) return {.text = std::move(all.text), .kind = text};
    if (is(texts)) return {.texts = std::move(all.texts), .kind = texts};
    if (is(graph) && !all.graph.empty()) return {.graph = std::move(all.graph), .kind = graph};
    if (!is(tensor)) {
      throw std::runtime_error("it has an empty or unsupported attribute of type " +
                               std::to_string(number));
    }
    check_size(all.tensor);  // fails if there was none
    return {.tensor = std::move(all.tensor), .kind = tensor};
  }

  onnx_node node(std::string_view bytes, std::size_t depth) {
    namespace tag = onnx_fields::node;
    onnx_node out;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      count_item();
      if (f.tag() == tag::input) out.inputs.emplace_back(bytes_in(f));
      if (f.tag() == tag::output) out.outputs.emplace_back(bytes_in(f));
      if (f.tag() == tag::op_type) out.operation = bytes_in(f);
      if (f.tag() == tag::doc_string && exact_) out.source = bytes_in(f);
      if (f.tag() == tag::domain && bytes_in(f) != "ai.onnx") out.domain = bytes_in(f);
      if (f.tag() != tag::attribute) continue;
      const auto name = inside(bytes_in(f), onnx_fields::attribute::name);
      if (!out.attributes.emplace(name, attribute(bytes_in(f), depth)).second && exact_) {
        throw std::runtime_error("a node has two attributes of one name");
      }
    }
    if (exact_ || outline_ || out.domain.empty()) return out;
    throw std::runtime_error("it has operators of '" + out.domain + "'");
  }

  onnx_body subgraph(std::string_view bytes, std::size_t depth) {
    namespace tag = onnx_fields::graph;
    if (!exact_ && !outline_) throw std::runtime_error("it has loops or branches");
    if (depth > onnx_nesting_max) {
      throw std::runtime_error("its subgraphs are nested more than " +
                               std::to_string(onnx_nesting_max) + " deep");
    }
    onnx_body out{.name = std::string(inside(bytes, tag::name))};
    for (auto f = fields_of(bytes); f.next(tag::initializer); f.skip()) {
      count_item();
      auto& constant = out.nodes.emplace_back(onnx_node{"Constant"});
      constant.outputs.emplace_back(inside(bytes_in(f), onnx_fields::tensor::name));
      constant.attributes["value"] = {.tensor = tensor(bytes_in(f)),
                                      .kind = onnx_attribute_kind::tensor};
    }
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      count_item();
      if (f.tag() == tag::node) out.nodes.push_back(node(bytes_in(f), depth));
      if (f.tag() != tag::input && f.tag() != tag::output) continue;
      auto& names = f.tag() == tag::input ? out.inputs : out.outputs;
      names.emplace_back(inside(bytes_in(f), onnx_fields::value_info::name));
    }
    return out;
  }

  onnx_body function(std::string_view bytes) {
    namespace tag = onnx_fields::function;
    onnx_body out;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      count_item();
      if (f.tag() == tag::name) out.name = bytes_in(f);
      if (f.tag() == tag::domain) out.domain = bytes_in(f);
      if (f.tag() == tag::input) out.inputs.emplace_back(bytes_in(f));
      if (f.tag() == tag::output) out.outputs.emplace_back(bytes_in(f));
      if (f.tag() == tag::node) out.nodes.push_back(node(bytes_in(f), 0));
    }
    return out;
  }

  onnx_file::input port(std::string_view bytes, onnx_file& to) {
    namespace tag = onnx_fields::value_info;
    const auto type = inside(inside(bytes, tag::type), tag::tensor_type);
    const auto of = integer_inside(type, tag::elem_type);
    onnx_file::input out{std::string(inside(bytes, tag::name)), {}, of == whole64 || of == whole32};
    out.data_type = of;
    onnx_port_type declared;
    for (auto f = fields_of(inside(type, tag::shape)); f.next(tag::dim); f.skip()) {
      count_item();
      auto size = fields_of(bytes_in(f));
      const bool fixed = size.next(tag::dim_value);  // a named dimension has no value
      out.shape.push_back(fixed ? integer_in(size) : 0);
      declared.shape.push_back(fixed ? out.shape.back() : -1);
      if (declared.shape.back() < 0) {
        declared.symbols.emplace_back(inside(bytes_in(f), tag::dim_param));
      }
    }
    if (!exact_ || type.empty()) return out;
    onnx_tensor like;
    set_data_type(of, true, like);
    declared.element = like.element();
    to.port_types.emplace(out.name, std::move(declared));
    return out;
  }

  void main_graph(std::string_view bytes, onnx_file& to) {
    namespace tag = onnx_fields::graph;
    for (auto f = fields_of(bytes); f.next(); f.skip()) {
      count_item();
      if (f.tag() == tag::node) to.nodes.push_back(node(bytes_in(f), 0));
      if (f.tag() == tag::name) to.name = bytes_in(f);
      if (f.tag() == tag::input) to.inputs.push_back(port(bytes_in(f), to));
      if (f.tag() == tag::output) to.outputs.push_back(port(bytes_in(f), to).name);
      if (f.tag() != tag::initializer) continue;
      to.constants.emplace(inside(bytes_in(f), onnx_fields::tensor::name), tensor(bytes_in(f)));
    }
  }

  bool exact_;
  bool outline_;
  onnx_data_reader external_;
  std::size_t items_ = 0;
  std::size_t numbers_ = 0;
};

/// Calls `read`, and turns protozero's exceptions into sentences.
template <class Read>
auto translating_errors(Read read) {
  try {
    return read();
  } catch (const protozero::end_of_buffer_exception&) {
    throw std::runtime_error("it is cut");
  } catch (const protozero::exception&) {
    throw std::runtime_error("it is not a Protocol Buffers message");
  }
}

}  // namespace

onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external) {
  return translating_errors([&] { return message_reader(false, external).model(bytes); });
}

onnx_file read_onnx_outline(std::string_view bytes, const onnx_data_reader& external) {
  return translating_errors([&] { return message_reader(false, external, true).model(bytes); });
}

onnx_file read_onnx_exact(std::string_view bytes) {
  return translating_errors([&] { return message_reader(true, {}).model(bytes); });
}

onnx_tensor read_onnx_tensor(std::string_view bytes, bool exact) {
  return translating_errors([&] { return message_reader(exact, {}).tensor(bytes); });
}

}  // namespace starling::optimizers
