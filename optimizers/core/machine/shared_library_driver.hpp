#pragma once

#include <dlfcn.h>
#include <pthread.h>
#include <unistd.h>
#include <array>
#include <initializer_list>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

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
    if (handle_ == nullptr) open_apart(names);
    if (handle_ != nullptr) return;
    throw std::runtime_error(std::string(*names.begin()) + " was not found: " + remedy);
  }

  [[nodiscard]] bool has(const char* name) const { return ::dlsym(handle_, name) != nullptr; }
  /// For a function that is called often. Throws: std::runtime_error.
  template <class Function>
  [[nodiscard]] Function* function(const char* name) const {
    // So the first C library, which frees a thread's table of keys, is the one that allocates it.
    if (last_key_) ::pthread_setspecific(*last_key_, handle_);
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
  /// Loads it with a second C library. Both would number their thread-specific keys from 0 in one
  /// table, and overwrite each other's values. So the second gets keys that the first has set
  /// aside.
  void open_apart(std::initializer_list<const char*> names) {
    void* const libc = ::dlmopen(LM_ID_NEWLM, "libc.so.6", RTLD_NOW | RTLD_LOCAL);
    Lmid_t space = 0;
    if (libc == nullptr || ::dlinfo(libc, RTLD_DI_LMID, &space) != 0) return;
    std::array<pthread_key_t, 9> keys{};
    for (auto& key : keys) check("pthread_key_create", ::pthread_key_create(&key, nullptr));
    handle_ = libc;
    // It would keep a pointer to the first one's environment, which `setenv` frees.
    std::vector<std::string> variables;
    for (char** one = environ; one != nullptr && *one != nullptr; ++one)
      variables.emplace_back(*one);
    call("clearenv");
    for (const auto& one : variables) {
      const auto equals = one.find('=');
      if (equals != one.npos)
        ask<int>("setenv", one.substr(0, equals).c_str(), &one[equals + 1], 1);
    }
    for (pthread_key_t key = 0; ask<int>("pthread_key_create", &key, nullptr) == 0;) continue;
    for (std::size_t i = 0; i + 1 < keys.size(); ++i) call("pthread_key_delete", keys.at(i));
    ::pthread_setspecific(keys.back(), libc);
    handle_ = nullptr;
    for (const char* name : names) {
      if (handle_ == nullptr) handle_ = ::dlmopen(space, name, RTLD_NOW | RTLD_LOCAL);
    }
    last_key_ = keys.back();
    if (handle_ != nullptr) return;
    for (const auto key : keys) ::pthread_key_delete(key);
    ::dlclose(libc);
  }

  void* handle_ = nullptr;
  std::optional<pthread_key_t> last_key_;
};

}  // namespace starling::optimizers
