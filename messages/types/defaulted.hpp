#pragma once

#include <concepts>
#include <type_traits>
#include <utility>

namespace starling {

/// Gives a number, a switch or an enumerator a base class that converts to it.
template <class T>
struct scalar_holder {
  T held{};

  constexpr operator T() const { return held; }  // NOLINT(*-explicit-*)
};

/// An option whose default depends on the rest of the run. It is read and assigned as a `T`, and
/// remembers whether it has been assigned: only then does the default leave it alone.
template <class T>
class defaulted : public std::conditional_t<std::is_class_v<T>, T, scalar_holder<T>> {
  using base = std::conditional_t<std::is_class_v<T>, T, scalar_holder<T>>;

 public:
  constexpr defaulted() : base{} {}
  template <std::convertible_to<T> U>
  constexpr defaulted(U given)  // NOLINT(*-explicit-*)
      : base{static_cast<T>(std::move(given))}, is_stated_(true) {}

  /// Not assigned, with the value that holds wherever no default applies.
  static constexpr defaulted unset(T otherwise) {
    defaulted made(std::move(otherwise));
    made.is_stated_ = false;
    return made;
  }

  [[nodiscard]] constexpr bool is_stated() const { return is_stated_; }
  constexpr void mark_stated() { is_stated_ = true; }

  /// Writing through this reference does not count as an assignment.
  [[nodiscard]] constexpr T& value() {
    if constexpr (std::is_class_v<T>) {
      return *this;
    } else {
      return this->held;
    }
  }

 private:
  bool is_stated_ = false;
};

}  // namespace starling
