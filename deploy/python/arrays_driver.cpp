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
  return object::borrow(numpy_module).attribute(function);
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
  numpy_module = object::import("numpy").release();
  namespace_type = object::import("types").attribute("SimpleNamespace").release();
}

object view_of(const messages::tensor& values) {
  const bool single = values.precision() == messages::precision::float32;
  const auto owner = to_capsule(std::make_unique<messages::tensor>(values), "starling.tensor");
  return wrap(values.bytes().data(), single ? type_string<float>() : type_string<double>(),
              {values.size()}, owner);
}

template <class Number>
object array_of(std::span<const Number> values, const std::vector<std::size_t>& shape) {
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
  return messages::tensor(contiguous_array<float>(source).values());
}

}  // namespace starling::python
