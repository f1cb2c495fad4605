#pragma once

#include <dlfcn.h>

#include <string>

#include "optimizers/backends/devices/runtime/device.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"

/// Declares a function of a C library as a member of a struct that has a `library`. A test compares
/// each with the library's own header; so it does each constant of such a struct's file, whose name
/// is the library's in lowercase. A handle is a `void*`, and an enumeration an `int`.
#define STARLING_IMPORT(name, ...) \
  imported<__VA_ARGS__> name {     \
    library, #name                 \
  }

namespace starling::optimizers::devices {

template <class Signature>
class imported;

template <class Result, class... Parameters>
class imported<Result(Parameters...)> {
 public:
  /// Throws: device_error if the library lacks it.
  imported(const shared_library& library, const char* name) : name_(name) {
    if (!library.has(name)) {
      throw device_error(device_error::kind::unavailable,
                         std::string(name) + " was not found\nhint: update its library");
    }
    function_ = library.function<Result(Parameters...)>(name);
  }

  Result operator()(Parameters... arguments) const { return function_(arguments...); }
  [[nodiscard]] const char* name() const { return name_; }

 private:
  const char* name_;
  Result (*function_)(Parameters...) = nullptr;
};

/// The error for a library that is not installed.
[[nodiscard]] inline device_error missing_library(const std::string& name,
                                                  const std::string& remedy) {
  return {device_error::kind::unavailable, name + " was not found\nhint: " + remedy};
}

/// Loads a library beside those that the process has, with which it must share the vendor's driver.
///
/// Throws: device_error.
[[nodiscard]] inline shared_library load_library(const std::string& name,
                                                 const std::string& remedy) {
  if (::dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL) == nullptr) throw missing_library(name, remedy);
  return {{name.c_str()}, remedy.c_str()};
}

}  // namespace starling::optimizers::devices
