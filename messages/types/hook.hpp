#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace starling {

/// What was asked for belongs to a module that this program lacks. Says how to build it.
class missing_module : public std::runtime_error {
 public:
  explicit missing_module(std::string_view module);
};

template <class Signature>
class module_hook;

/// A function that one module provides. Calling it without that module throws `missing_module`.
template <class Result, class... Arguments>
class module_hook<Result(Arguments...)> {
 public:
  explicit constexpr module_hook(const char* module) : module_(module) {}
  module_hook& operator=(Result (*function)(Arguments...)) {
    function_ = function;
    return *this;
  }
  explicit operator bool() const { return function_ != nullptr; }

  /// Empty if the module is there.
  [[nodiscard]] std::string why_missing() const {
    return *this ? "" : missing_module(module_).what();
  }

  Result operator()(Arguments... arguments) const {
    if (function_ == nullptr) throw missing_module(module_);
    return function_(std::forward<Arguments>(arguments)...);
  }

 private:
  const char* module_;
  Result (*function_)(Arguments...) = nullptr;
};

/// A point at which any number of modules act, in the order of cmake/modules.txt.
template <class... Arguments>
class module_steps {
 public:
  void add(void (*step)(Arguments...)) { all_.push_back(step); }
  void operator()(Arguments... arguments) const {
    for (const auto step : all_) step(arguments...);
  }

 private:
  std::vector<void (*)(Arguments...)> all_;
};

/// A registry with all modules of this program. The build generates each `add_modules`.
template <class Registry>
const Registry& filled_registry() {
  static const Registry* const filled = [] {
    auto* made = new Registry;  // never destroyed, because threads may outlive `main`
    add_modules(*made);
    return made;
  }();
  return *filled;
}

}  // namespace starling
