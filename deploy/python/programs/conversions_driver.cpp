#include "deploy/python/programs/conversions_driver.hpp"

#include <algorithm>
#include <span>
#include <stdexcept>

namespace starling::python {

namespace {

const char* name_of_fault(programs::fault kind) {
  using programs::fault;
  switch (kind) {
    case fault::malformed:
      break;
    case fault::unknown_operator:
      return "unknown_operator";
    case fault::type:
      return "type";
    case fault::place:
      return "place";
    case fault::leak:
      return "leak";
    case fault::unbound_slot:
      return "unbound_slot";
    case fault::doubly_bound_slot:
      return "doubly_bound_slot";
    case fault::wrong_role:
      return "wrong_role";
    case fault::not_compiled:
      return "not_compiled";
    case fault::wrong_version:
      return "wrong_version";
    case fault::bad_bindings:
      return "bad_bindings";
    case fault::unknown_target:
      return "unknown_target";
  }
  return "malformed";
}

template <class Number>
void assign_from_bytes(std::vector<Number>& to, std::span<const std::byte> bytes) {
  to.resize(bytes.size() / sizeof(Number));
  const auto target = std::as_writable_bytes(std::span(to));
  std::copy_n(bytes.begin(), target.size(), target.begin());
}

}  // namespace

void raise_wrong_type(const char* expected, const object& found) {
  const auto type = found.attribute("__class__").attribute("__name__").as_text();
  PyErr_Format(PyExc_TypeError, "expected %s, found %s", expected, type.c_str());
  throw python_error();
}

void raise_from_programs(const char* type, std::string_view message, std::string_view kind,
                         std::string_view place) {
  const auto error_class = object::import("starling.programs").attribute(type);
  PyErr_SetObject(error_class.get(), error_class(message, kind, place).get());
  throw python_error();
}

void raise_rejection(const programs::program_error& error) {
  raise_from_programs("ProgramRejected", error.what(), name_of_fault(error.kind()));
}

std::string strict_text(const object& source) {
  if (!PyUnicode_Check(source.get())) raise_wrong_type("a string", source);
  return source.as_text();
}

std::vector<object> strict_list(const object& source) {
  // A set has no order, so the file would differ between runs.
  if (PyUnicode_Check(source.get()) || PyAnySet_Check(source.get())) {
    raise_wrong_type("a list", source);
  }
  return source.as_vector();
}

std::string_view view_of_bytes(const object& source) {
  const auto bytes = source.as_bytes();
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

object bytes_from_text(std::string_view bytes) {
  return to_bytes(std::as_bytes(std::span(bytes)));
}

programs::tensor_type tensor_type_from(const std::string& text) {
  if (const auto type = programs::parse_tensor_type(text)) return *type;
  throw std::invalid_argument(
      "expected a type such as float64[rows,3] or bool[], of float32, float64, int64, bool or "
      "uint8, found " +
      text);
}

programs::tensor unpack_tensor(const object& packed) {
  const auto type = tensor_type_from(packed[0].as_text());
  auto numbers = programs::make_tensor(type.elements, {0}, {});
  numbers.shape = type.shape;
  const auto bytes = packed[1];
  if (numbers.whole) {
    assign_from_bytes(numbers.wholes, bytes.as_bytes());
  } else if (type.elements == programs::element::float64) {
    assign_from_bytes(numbers.doubles, bytes.as_bytes());
  } else {
    assign_from_bytes(numbers.numbers, bytes.as_bytes());
  }
  return numbers;
}

object pack_tensor(const programs::tensor& numbers) {
  auto bytes = std::as_bytes(std::span(numbers.numbers));
  if (numbers.whole) bytes = std::as_bytes(std::span(numbers.wholes));
  if (!numbers.doubles.empty()) bytes = std::as_bytes(std::span(numbers.doubles));
  const programs::tensor_type type{numbers.element(), numbers.shape};
  return tuple_of(programs::to_string(type), to_bytes(bytes));
}

}  // namespace starling::python
