#pragma once

#include <array>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>

#include <dlfcn.h>

#include "optimizers/core/kernels/device.hpp"

namespace starling::optimizers {

/// A shared library with functions in C. It stays loaded: drivers have threads of their own.
class device_library {
 public:
  /// The first of `names` that is there. Throws: std::runtime_error, which ends with `remedy`.
  device_library(std::initializer_list<const char*> names, const char* remedy) {
    for (const char* name : names) {
      if (handle_ == nullptr) handle_ = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
    }
    if (handle_ != nullptr) return;
    throw std::runtime_error(std::string(*names.begin()) + " was not found: " + remedy);
  }

  /// The arguments must have the types that the function takes.
  template <class Result, class... Arguments>
  Result ask(const char* name, Arguments... arguments) const {
    void* const function = ::dlsym(handle_, name);
    if (function == nullptr) throw std::runtime_error(std::string(name) + " was not found");
    return reinterpret_cast<Result (*)(Arguments...)>(function)(arguments...);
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

/// A device with memory of its own: operands are copied there, and the result back. Threads take
/// turns.
class staged_device : public matrix_device {
 public:
  void multiply(const matrix_product& what) final {
    const std::lock_guard lock(mutex_);
    const auto [rows, columns, depth] = what.shape;
    const operand a{stage(0, what.a, rows * depth), what.a_transposed ? rows : depth};
    const operand b{stage(1, what.b, depth * columns), what.b_transposed ? depth : columns};
    const operand c{stage(2, what.adds ? what.c : nullptr, rows * columns), columns};
    sgemm(what, a, b, c);
    download(c.memory, what.c, rows * columns * sizeof(float));
  }

 protected:
  struct operand {
    void* memory;
    std::size_t row;  ///< Numbers in a row, as it is stored.
  };
  virtual std::shared_ptr<void> allocate(std::size_t bytes) = 0;
  virtual void upload(const float* from, void* to, std::size_t bytes) = 0;
  /// Waits for what was begun before.
  virtual void download(void* from, float* to, std::size_t bytes) = 0;
  virtual void sgemm(const matrix_product& what, operand a, operand b, operand c) = 0;

 private:
  struct buffer {
    std::shared_ptr<void> memory;
    std::size_t numbers = 0;
  };
  void* stage(std::size_t which, const float* from, std::size_t numbers) {
    auto& to = buffers_[which];
    if (to.numbers < numbers) {
      to = {};
      to = {allocate(numbers * sizeof(float)), numbers};
    }
    if (from != nullptr) upload(from, to.memory.get(), numbers * sizeof(float));
    return to.memory.get();
  }

  std::mutex mutex_;
  std::array<buffer, 3> buffers_;
};

}  // namespace starling::optimizers
