#include "deploy/python/object_driver.hpp"
#include "actors/core/reports/run_event.hpp"
#include "deploy/config/config_error.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/attributed_error.hpp"

#include <new>
#include <stdexcept>

namespace starling::python {

namespace {

/// Checks a C API result for which -1 is both a value and the sign of an error.
template <class Number>
Number checked(Number value) {
  if (value == static_cast<Number>(-1) && PyErr_Occurred() != nullptr) throw python_error();
  return value;
}

void raise_as(PyObject* type, std::string_view message) {
  PyObject* text =
      PyUnicode_DecodeUTF8(message.data(), static_cast<Py_ssize_t>(message.size()), "replace");
  if (text == nullptr) return;  // a MemoryError is set
  PyErr_SetObject(type, text);
  Py_DecRef(text);
}

/// The exception gets the attributes `_cause` and `_subject`; of an unknown key, also `_accepted`.
void raise_with_cause(PyObject* type, const std::exception& error) noexcept try {
  const std::string_view message = error.what();
  const auto text = object::steal(
      PyUnicode_DecodeUTF8(message.data(), static_cast<Py_ssize_t>(message.size()), "replace"));
  const auto raised = object::borrow(type)(text);
  const auto set = [&raised](const char* name, const std::string& value) {
    PyObject_SetAttrString(raised.get(), name, to_python(messages::printable(value)).get());
  };
  const auto why = attribution_of(error);
  set("_cause", std::string(to_string(why.cause)));
  set("_subject", why.subject);
  const auto* wrong = dynamic_cast<const deploy::config_exception*>(&error);
  if (wrong != nullptr && wrong->error.what == deploy::config_error::kind::unknown_key)
    set("_accepted", wrong->error.accepted);
  PyErr_SetObject(type, raised.get());
} catch (...) {
  raise_as(type, error.what());
}

}  // namespace

object object::steal(PyObject* result) {
  if (result == nullptr) throw python_error();
  return object(result);
}

object object::borrow(PyObject* result) {
  Py_IncRef(result);
  return steal(result);
}

object object::import(const char* module) {
  return steal(PyImport_ImportModule(module));
}

object object::dict() {
  return steal(PyDict_New());
}

object object::attribute(const char* name) const {
  return steal(PyObject_GetAttrString(pointer_, name));
}

object object::operator[](std::size_t index) const {
  return steal(PySequence_GetItem(pointer_, static_cast<Py_ssize_t>(index)));
}

object object::at(const char* key) const {
  PyObject* value = PyDict_GetItemString(pointer_, key);
  return value == nullptr ? object() : borrow(value);
}

void object::set_item(const object& key, const object& value) const {
  checked(PyObject_SetItem(pointer_, key.get(), value.get()));
}

object object::call(const object& arguments) const {
  return steal(PyObject_CallObject(pointer_, arguments.get()));
}

bool object::as_bool() const {
  return checked(PyObject_IsTrue(pointer_)) == 1;
}

double object::as_double() const {
  return checked(PyFloat_AsDouble(pointer_));
}

std::uint64_t object::as_count() const {
  return checked(PyLong_AsUnsignedLongLong(steal(PyNumber_Index(pointer_)).get()));
}

std::string object::as_text() const {
  if (is_none()) return {};
  const auto text = steal(PyObject_Str(pointer_));
  const auto encoded = steal(PyUnicode_AsEncodedString(text.get(), "utf-8", "surrogateescape"));
  const auto bytes = encoded.as_bytes();
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::span<const std::byte> object::as_bytes() const {
  char* data = nullptr;
  Py_ssize_t size = 0;
  checked(PyBytes_AsStringAndSize(pointer_, &data, &size));
  return std::as_bytes(std::span(data, static_cast<std::size_t>(size)));
}

std::vector<object> object::as_vector() const {
  const auto iterator = steal(PyObject_GetIter(pointer_));
  std::vector<object> elements;
  while (PyObject* element = PyIter_Next(iterator.get())) elements.push_back(steal(element));
  if (PyErr_Occurred() != nullptr) throw python_error();
  return elements;
}

shared_object share(object value) {
  return {new object(std::move(value)), [](const object* held) {
            const gil_acquire gil;
            delete held;
          }};
}

python_error::python_error() {
  if (PyErr_Occurred() == nullptr) PyErr_SetString(PyExc_SystemError, "no exception is set");
  PyObject* type = nullptr;
  PyObject* value = nullptr;
  PyObject* traceback = nullptr;
  PyErr_Fetch(&type, &value, &traceback);
  PyErr_NormalizeException(&type, &value, &traceback);
  if (traceback != nullptr) PyException_SetTraceback(value, traceback);
  Py_DecRef(type);
  Py_DecRef(traceback);
  exception_ = share(object::steal(value));
  // The C API is called directly, because a failure here must not throw another `python_error`.
  PyObject* text = PyObject_Repr(value);
  const char* utf8 = text == nullptr ? nullptr : PyUnicode_AsUTF8AndSize(text, nullptr);
  message_ = utf8 == nullptr ? "a Python exception" : utf8;
  Py_DecRef(text);
  PyErr_Clear();
}

void python_error::restore() const {
  PyObject* value = exception_->get();
  Py_IncRef(value);
  PyErr_Restore(PyObject_Type(value), value, PyException_GetTraceback(value));
}

object to_python(double value) {
  return object::steal(PyFloat_FromDouble(value));
}

object to_python(std::string_view text) {
  const auto size = static_cast<Py_ssize_t>(text.size());
  return object::steal(PyUnicode_DecodeUTF8(size == 0 ? "" : text.data(), size, "replace"));
}

object to_bytes(std::span<const std::byte> bytes) {
  return object::steal(PyBytes_FromStringAndSize(reinterpret_cast<const char*>(bytes.data()),
                                                 static_cast<Py_ssize_t>(bytes.size())));
}

object to_tuple(std::span<const object> elements) {
  auto tuple = object::steal(PyTuple_New(static_cast<Py_ssize_t>(elements.size())));
  Py_ssize_t index = 0;
  for (object element : elements) checked(PyTuple_SetItem(tuple.get(), index++, element.release()));
  return tuple;
}

void raise_current_exception() noexcept {
  try {
    throw;
  } catch (const python_error& error) {
    error.restore();
  } catch (const std::bad_alloc& error) {
    raise_as(PyExc_MemoryError, error.what());
  } catch (const std::invalid_argument& error) {
    raise_with_cause(PyExc_ValueError, error);
  } catch (const std::exception& error) {
    raise_with_cause(PyExc_RuntimeError, error);
  } catch (...) {
    raise_as(PyExc_RuntimeError, "an unknown C++ exception");
  }
}

}  // namespace starling::python
