#include "deploy/python/arrays_driver.hpp"

#include <bit>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>

namespace starling::python {

namespace {

// These references are never released: the interpreter is gone when static destructors run.
PyObject* numpy_module = nullptr;
PyObject* namespace_type = nullptr;

object numpy(const char* function) {
  if (numpy_module == nullptr) throw std::invalid_argument("this process has no NumPy");
  return object::borrow(numpy_module).attribute(function);
}

/// What stands for an array in a process without NumPy: a flat copy.
object as_memoryview(std::span<const std::byte> bytes, bool single) {
  return object::steal(PyMemoryView_FromObject(to_bytes(bytes).get()))
      .attribute("cast")(std::string_view(single ? "f" : "d"));
}

template <class Number>
std::string type_string() {
  return (std::endian::native == std::endian::little ? "<f" : ">f") +
         std::to_string(sizeof(Number));
}

/// A read-only array over `data`, which must stay valid while `owner` lives.
object wrap(const void* data, const std::string& type, const std::vector<std::size_t>& shape,
            const object& owner) {
  const auto extents = object::steal(PySequence_Tuple(to_python(shape).get()));
  if (data == nullptr) return numpy("empty")(extents, type);
  const auto interface = object::dict();
  interface.set("version", 3U);
  interface.set("typestr", type);
  interface.set("shape", extents);
  interface.set("data", tuple_of(reinterpret_cast<std::uintptr_t>(data), true));
  const auto holder = object::borrow(namespace_type)();
  const auto fields = holder.attribute("__dict__");
  fields.set("__array_interface__", interface);
  fields.set("owner", owner);
  return numpy("asarray")(holder);
}

}  // namespace

void import_numpy() {
  // A site's host for isolated code only passes vectors on, and blocks NumPy to start sooner.
  if (PyDict_GetItemString(PyImport_GetModuleDict(), "numpy") == Py_None) return;
  numpy_module = object::import("numpy").release();
  namespace_type = object::import("types").attribute("SimpleNamespace").release();
}

object view_of(const messages::tensor& values) {
  const bool single = values.precision() == messages::precision::float32;
  if (numpy_module == nullptr) return as_memoryview(values.bytes(), single);
  const auto owner = to_capsule(std::make_unique<messages::tensor>(values), "starling.tensor");
  return wrap(values.bytes().data(), single ? type_string<float>() : type_string<double>(),
              {values.size()}, owner);
}

template <class Number>
object array_of(std::span<const Number> values, const std::vector<std::size_t>& shape) {
  if (numpy_module == nullptr) return as_memoryview(std::as_bytes(values), sizeof(Number) == 4);
  return wrap(values.data(), type_string<Number>(), shape, object()).attribute("copy")();
}
template object array_of(std::span<const float>, const std::vector<std::size_t>&);
template object array_of(std::span<const double>, const std::vector<std::size_t>&);

template <class Number>
contiguous_array<Number>::contiguous_array(const object& source) {
  // NumPy would turn None into NaN.
  if (source.is_none()) throw std::invalid_argument("expected an array of numbers, found None");
  array_ = numpy("require")(source, type_string<Number>(), tuple_of("C", "A", "E"));
  const auto interface = array_.attribute("__array_interface__");
  std::size_t size = 1;
  for (const auto& extent : interface.at("shape").as_vector()) {
    shape_.push_back(extent.as_count());
    size *= shape_.back();
  }
  values_ = {static_cast<const Number*>(PyLong_AsVoidPtr(interface.at("data")[0].get())), size};
}
template class contiguous_array<float>;
template class contiguous_array<double>;

messages::tensor tensor_of(const object& source) {
  if (numpy_module == nullptr) {
    const auto bytes = source.as_bytes();
    return messages::tensor(
        std::span(reinterpret_cast<const float*>(bytes.data()), bytes.size() / sizeof(float)));
  }
  return messages::tensor(contiguous_array<float>(source).values());
}

}  // namespace starling::python
