#pragma once

#include <cstddef>
#include <span>
#include <stdexcept>
#include <string>

#include <pybind11/numpy.h>
#include <pybind11/pybind11.h>

#include "messages/types/tensor.hpp"

// Between tensors and NumPy arrays. All want the interpreter's lock.

namespace starling::python {

namespace py = pybind11;
using floats = py::array_t<float, py::array::c_style | py::array::forcecast>;

/// The same memory, which can be read alone; it stays as long as the array does.
inline py::array view_of(const messages::tensor& from) {
  auto held = std::make_unique<messages::tensor>(from);
  const bool single = from.precision() == messages::precision::float32;
  const void* data = from.bytes().data();
  const py::capsule owner(held.release(),
                          [](void* p) { delete static_cast<messages::tensor*>(p); });
  const auto size = static_cast<py::ssize_t>(from.size());
  py::array out =
      single ? py::array(py::array_t<float>(size, static_cast<const float*>(data), owner))
             : py::array(py::array_t<double>(size, static_cast<const double*>(data), owner));
  out.attr("flags").attr("writeable") = false;
  return out;
}

/// A copy of all its numbers, whatever its shape. Throws: py::type_error where it holds none.
inline messages::tensor tensor_of(const py::handle& from) {
  const auto numbers = floats::ensure(from);
  if (!numbers) {
    PyErr_Clear();
    throw py::type_error("an array of numbers is wanted, not " +
                         std::string(py::str(py::type::of(from))));
  }
  return messages::tensor(std::span(numbers.data(), static_cast<std::size_t>(numbers.size())));
}

}  // namespace starling::python
