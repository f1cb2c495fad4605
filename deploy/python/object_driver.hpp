#pragma once

#include <Python.h>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Python objects through the stable ABI of CPython 3.12, so that one binary serves every later
// version. Everything here needs the GIL unless it says otherwise.

namespace starling::python {

/// Holds the GIL while it lives. Works on any thread, and may be nested.
class gil_acquire {
 public:
  gil_acquire() : state_(PyGILState_Ensure()) {}
  ~gil_acquire() { PyGILState_Release(state_); }
  gil_acquire(const gil_acquire&) = delete;
  gil_acquire& operator=(const gil_acquire&) = delete;

 private:
  PyGILState_STATE state_;
};

/// Lets other Python threads run while it lives.
class gil_release {
 public:
  gil_release() : state_(PyEval_SaveThread()) {}
  ~gil_release() { PyEval_RestoreThread(state_); }
  gil_release(const gil_release&) = delete;
  gil_release& operator=(const gil_release&) = delete;

 private:
  PyThreadState* state_;
};

/// An owning reference; None by default. A failed operation throws `python_error`.
class object {
 public:
  object() : object(Py_None) { Py_IncRef(Py_None); }
  object(const object& other) : pointer_(other.pointer_) { Py_IncRef(pointer_); }
  object(object&& other) noexcept : pointer_(std::exchange(other.pointer_, nullptr)) {}
  object& operator=(object other) noexcept {
    std::swap(pointer_, other.pointer_);
    return *this;
  }
  ~object() { Py_DecRef(pointer_); }

  /// Takes over the new reference that a C API call returned; null means that the call failed.
  static object steal(PyObject* result);
  static object borrow(PyObject* result);
  static object import(const char* module);
  static object dict();

  [[nodiscard]] PyObject* get() const { return pointer_; }
  [[nodiscard]] PyObject* release() { return std::exchange(pointer_, nullptr); }
  [[nodiscard]] bool is_none() const { return pointer_ == Py_None; }

  [[nodiscard]] object attribute(const char* name) const;
  /// An element of a sequence.
  [[nodiscard]] object operator[](std::size_t index) const;
  /// A value of a dict; None where the key is missing.
  [[nodiscard]] object at(const char* key) const;
  [[nodiscard]] bool has(const char* key) const { return !at(key).is_none(); }
  template <class Value>
  void set(std::string_view key, const Value& value) const;
  template <class... Arguments>
  object operator()(const Arguments&... arguments) const;

  [[nodiscard]] bool as_bool() const;
  [[nodiscard]] double as_double() const;
  [[nodiscard]] std::uint64_t as_count() const;
  /// `str(self)` in UTF-8; empty for None. Bytes of a file name that are not UTF-8 are kept.
  [[nodiscard]] std::string as_text() const;
  /// The content of a `bytes` object, valid while the object lives.
  [[nodiscard]] std::span<const std::byte> as_bytes() const;
  /// The elements of any iterable.
  [[nodiscard]] std::vector<object> as_vector() const;

 private:
  explicit object(PyObject* owned) : pointer_(owned) {}
  void set_item(const object& key, const object& value) const;
  [[nodiscard]] object call(const object& arguments) const;

  PyObject* pointer_;
};

/// A reference that may be copied and dropped on any thread without the GIL.
using shared_object = std::shared_ptr<const object>;
shared_object share(object value);

/// A Python exception on its way through C++. May be copied and dropped without the GIL.
class python_error : public std::exception {
 public:
  /// Takes the interpreter's current exception.
  python_error();
  [[nodiscard]] const char* what() const noexcept override { return message_.c_str(); }
  /// Makes it the interpreter's current exception again.
  void restore() const;

 private:
  shared_object exception_;
  std::string message_;
};

inline object to_python(const object& value) {
  return value;
}
object to_python(double value);
object to_python(std::string_view text);
object to_bytes(std::span<const std::byte> bytes);
object to_tuple(std::span<const object> elements);

template <std::unsigned_integral Number>
object to_python(Number value) {
  if constexpr (std::same_as<Number, bool>) {
    return object::steal(PyBool_FromLong(value ? 1 : 0));
  } else {
    return object::steal(PyLong_FromUnsignedLongLong(value));
  }
}

template <class Value>
object to_python(const std::vector<Value>& values) {
  auto list = object::steal(PyList_New(0));
  for (const auto& value : values) {
    if (PyList_Append(list.get(), to_python(value).get()) != 0) throw python_error();
  }
  return list;
}

template <class Value>
object to_python(const std::map<std::string, Value>& values) {
  auto dict = object::dict();
  for (const auto& [name, value] : values) dict.set(name, value);
  return dict;
}

template <class... Values>
object tuple_of(const Values&... values) {
  return to_tuple(std::vector<object>{to_python(values)...});
}

template <class Value>
void object::set(std::string_view key, const Value& value) const {
  set_item(to_python(key), to_python(value));
}

template <class... Arguments>
object object::operator()(const Arguments&... arguments) const {
  return call(tuple_of(arguments...));
}

/// Sets the interpreter's exception from the C++ exception that is being handled:
/// `std::invalid_argument` becomes ValueError, `std::bad_alloc` MemoryError, others RuntimeError.
void raise_current_exception() noexcept;

/// The entry of a module's function table for `Function`, which takes the tuple of its positional
/// arguments.
template <object (*Function)(const object& arguments)>
constexpr PyMethodDef function_entry(const char* name) {
  const PyCFunction call = [](PyObject* /*module*/, PyObject* arguments) -> PyObject* {
    try {
      return Function(object::borrow(arguments)).release();
    } catch (...) {
      raise_current_exception();
      return nullptr;
    }
  };
  return {name, call, METH_VARARGS, nullptr};
}

/// Gives Python the ownership of a C++ object. `name` is a literal that `from_capsule` checks.
template <class Value>
object to_capsule(std::unique_ptr<Value> value, const char* name) {
  const auto destroy = [](PyObject* capsule) {
    delete static_cast<Value*>(PyCapsule_GetPointer(capsule, PyCapsule_GetName(capsule)));
  };
  auto capsule = object::steal(PyCapsule_New(value.get(), name, destroy));
  [[maybe_unused]] const Value* owned_by_capsule = value.release();
  return capsule;
}

template <class Value>
Value& from_capsule(const object& capsule, const char* name) {
  void* pointer = PyCapsule_GetPointer(capsule.get(), name);
  if (pointer == nullptr) throw python_error();
  return *static_cast<Value*>(pointer);
}

}  // namespace starling::python
