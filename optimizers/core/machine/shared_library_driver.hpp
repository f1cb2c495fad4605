#pragma once

#include <dlfcn.h>
#include <initializer_list>
#include <memory>
#include <stdexcept>
#include <string>

namespace starling::optimizers {

/// A shared library with functions in C. It stays loaded: drivers have threads of their own.
class shared_library {
 public:
  /// The first of `names` that is there. Throws: std::runtime_error, which ends with `remedy`.
  shared_library(std::initializer_list<const char*> names, const char* remedy) {
    for (const char* name : names) {
      if (handle_ == nullptr) handle_ = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
    }
    // A library from conda needs a newer C++ runtime than the one that is loaded already.
    for (const char* name : names) {
      if (handle_ == nullptr) handle_ = ::dlmopen(LM_ID_NEWLM, name, RTLD_NOW | RTLD_LOCAL);
    }
    if (handle_ != nullptr) return;
    throw std::runtime_error(std::string(*names.begin()) + " was not found: " + remedy);
  }

  [[nodiscard]] bool has(const char* name) const { return ::dlsym(handle_, name) != nullptr; }
  /// For a function that is called often. Throws: std::runtime_error.
  template <class Function>
  [[nodiscard]] Function* function(const char* name) const {
    void* const found = ::dlsym(handle_, name);
    if (found == nullptr) throw std::runtime_error(std::string(name) + " was not found");
    return reinterpret_cast<Function*>(found);
  }
  /// The arguments must have the types that the function takes.
  template <class Result, class... Arguments>
  Result ask(const char* name, Arguments... arguments) const {
    return function<Result(Arguments...)>(name)(arguments...);
  }
  /// Of one that returns a status. Throws: std::runtime_error unless that is 0.
  void call(const char* name, auto... arguments) const {
    check(name, ask<int>(name, arguments...));
  }
  static void check(const char* name, int status) {
    if (status == 0) return;
    throw std::runtime_error(std::string(name) + " failed with status " + std::to_string(status));
  }
  /// `handle`, which the function `release` is given when nobody holds it any more.
  [[nodiscard]] std::shared_ptr<void> own(void* handle, const char* release) const {
    return {handle, [*this, release](void* held) { ask<int>(release, held); }};
  }

 private:
  void* handle_ = nullptr;
};

}  // namespace starling::optimizers
