#include "optimizers/onnx/format/onnx_file.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "optimizers/onnx/format/protobuf_reader.hpp"

namespace starling::optimizers {

namespace {

constexpr std::uint64_t tensor_numbers_max = std::uint64_t{1} << 30U;

/// TensorProto.DataType, as far as it is understood.
enum type : std::uint64_t {
  real32 = 1,
  byte = 2,
  signed_byte = 3,
  whole32 = 6,
  whole64 = 7,
  truth = 9,
  real64 = 11
};

std::int64_t whole(const protobuf_reader::field& f) {
  return static_cast<std::int64_t>(f.value);
}

/// A repeated whole number, packed or not.
void add_wholes(const protobuf_reader::field& f, std::vector<std::int64_t>& to) {
  if (!f.holds_bytes) return to.push_back(whole(f));
  for (protobuf_reader all(f.bytes); !all.at_end();) {
    to.push_back(static_cast<std::int64_t>(all.varint()));
  }
}

template <class Stored, class Number>
void add_stored(std::string_view bytes, std::vector<Number>& to) {
  for (std::size_t at = 0; at + sizeof(Stored) <= bytes.size(); at += sizeof(Stored)) {
    Stored one;
    std::memcpy(&one, bytes.data() + at, sizeof one);
    to.push_back(static_cast<Number>(one));
  }
}

void add_raw(std::string_view bytes, std::uint64_t of, onnx_tensor& to) {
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
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == number && f->holds_bytes) return f->bytes;
  }
  return {};
}

onnx_tensor tensor_of(std::string_view bytes, std::string* name, const onnx_data_reader& external) {
  onnx_tensor out;
  std::uint64_t of = 0;
  std::string_view raw;
  std::map<std::string, std::string> reference;
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 1) add_wholes(*f, out.shape);
    if (f->number == 2) of = f->value;
    if (f->number == 8 && name != nullptr) *name = f->bytes;
    if (f->number == 9) raw = f->bytes;
    if (f->number == 5 || f->number == 7) add_wholes(*f, out.wholes);
    if (f->number == 4 && f->holds_bytes) add_stored<float>(f->bytes, out.numbers);
    if (f->number == 4 && !f->holds_bytes) {
      out.numbers.push_back(std::bit_cast<float>(static_cast<std::uint32_t>(f->value)));
    }
    if (f->number == 10 && f->holds_bytes) add_stored<double>(f->bytes, out.numbers);
    if (f->number == 13) reference.emplace(inside(f->bytes, 1), inside(f->bytes, 2));
  }
  constexpr std::uint64_t known[] = {real32, byte, signed_byte, whole32, whole64, truth, real64};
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
  std::uint64_t count = 1;
  for (const auto size : out.shape) {
    if (size < 0 || static_cast<std::uint64_t>(size) > tensor_numbers_max)
      count = tensor_numbers_max + 1;
    if (count <= tensor_numbers_max) count *= static_cast<std::uint64_t>(size);
  }
  if (count != out.size())
    throw std::runtime_error("a tensor has not as many numbers as its shape");
  return out;
}

std::pair<std::string, onnx_attribute> attribute_of(std::string_view bytes,
                                                    const onnx_data_reader& external) {
  std::pair<std::string, onnx_attribute> out;
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 1) out.first = f->bytes;
    if (f->number == 2)
      out.second.real = std::bit_cast<float>(static_cast<std::uint32_t>(f->value));
    if (f->number == 3) out.second.whole = whole(*f);
    if (f->number == 4) out.second.text = f->bytes;
    if (f->number == 5) out.second.tensor = tensor_of(f->bytes, nullptr, external);
    if (f->number == 6) throw std::runtime_error("it has loops or branches");
    if (f->number == 8) add_wholes(*f, out.second.wholes);
    if (f->number == 9) out.second.texts.emplace_back(f->bytes);
  }
  return out;
}

onnx_node node_of(std::string_view bytes, const onnx_data_reader& external) {
  onnx_node out;
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 1) out.inputs.emplace_back(f->bytes);
    if (f->number == 2) out.outputs.emplace_back(f->bytes);
    if (f->number == 4) out.operation = f->bytes;
    if (f->number == 5) out.attributes.insert(attribute_of(f->bytes, external));
    if (f->number == 7 && !f->bytes.empty() && f->bytes != "ai.onnx") {
      throw std::runtime_error("it has operators of '" + std::string(f->bytes) + "'");
    }
  }
  return out;
}

/// Dimension: 1 is its size; a name instead: it is not said.
std::int64_t extent_of(std::string_view bytes) {
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 1) return whole(*f);
  }
  return 0;
}

onnx_file::input port_of(std::string_view bytes) {
  onnx_file::input out{std::string(inside(bytes, 1)), {}, false};
  const auto kind = inside(inside(bytes, 2), 1);
  protobuf_reader type(kind);
  while (const auto f = type.next()) {
    if (f->number == 1) out.whole = f->value == whole64 || f->value == whole32;
  }
  protobuf_reader shape(inside(kind, 2));
  while (const auto f = shape.next()) {
    if (f->number == 1) out.shape.push_back(extent_of(f->bytes));
  }
  return out;
}

void read_graph(std::string_view bytes, const onnx_data_reader& external, onnx_file& to) {
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 1) to.nodes.push_back(node_of(f->bytes, external));
    if (f->number == 11) to.inputs.push_back(port_of(f->bytes));
    if (f->number == 12) to.outputs.emplace_back(inside(f->bytes, 1));
    if (f->number != 5) continue;
    std::string name;
    auto tensor = tensor_of(f->bytes, &name, external);
    to.constants.emplace(std::move(name), std::move(tensor));
  }
  std::erase_if(to.inputs, [&](const auto& one) { return to.constants.contains(one.name); });
}

}  // namespace

onnx_file read_onnx(std::string_view bytes, const onnx_data_reader& external) {
  onnx_file out;
  protobuf_reader all(bytes);
  while (const auto f = all.next()) {
    if (f->number == 7) read_graph(f->bytes, external, out);
    if (f->number == 14) {
      out.notes.emplace(std::string(inside(f->bytes, 1)), std::string(inside(f->bytes, 2)));
    }
    if (f->number != 8 || !inside(f->bytes, 1).empty()) continue;
    protobuf_reader operators(f->bytes);
    while (const auto one = operators.next()) {
      if (one->number == 2) out.version = whole(*one);
    }
  }
  if (out.nodes.empty() || out.outputs.empty()) throw std::runtime_error("it has no operators");
  return out;
}

onnx_tensor read_onnx_tensor(std::string_view bytes) {
  return tensor_of(bytes, nullptr, {});
}

}  // namespace starling::optimizers
