#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace starling::programs {

/// Why a program is rejected.
enum class fault : std::uint8_t {
  malformed,         ///< It is no ONNX file, or its graph breaks a rule or a limit.
  unknown_operator,  ///< No signature is known for a node.
  type,              ///< Element types or shapes do not fit.
  place,             ///< Values at different places are used together.
  leak,              ///< Something would leave a site, or steer the run, that must not.
  unbound_slot,      ///< A slot has no component.
  doubly_bound_slot,
  wrong_role,
  not_compiled,   ///< The file has no passport.
  wrong_version,  ///< The passport is of another format version.
  bad_bindings,   ///< The passport's table of bindings cannot be read.
  unknown_target  ///< The file has no part for a place.
};

/// The message names the value or slot, and the source line.
class program_error : public std::runtime_error {
 public:
  program_error(fault kind, const std::string& message)
      : std::runtime_error(message), kind_(kind) {}

  [[nodiscard]] fault kind() const { return kind_; }

 private:
  fault kind_;
};

}  // namespace starling::programs
