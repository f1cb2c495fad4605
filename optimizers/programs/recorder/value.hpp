#pragma once

#include <optional>
#include <string>
#include <utility>

#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::programs {

class graph;

/// The caller's line, as a default argument. Unlike std::source_location, it can name Python's.
struct source_line {
  const char* file;
  int line;

  static source_line here(const char* caller_file = __builtin_FILE(),
                          int caller_line = __builtin_LINE()) {
    return {caller_file, caller_line};
  }
};

/// A result of a recorded node. It is valid while its module is being built.
class value {
 public:
  value() = default;
  value(graph& owner, std::string name) : owner_(&owner), name_(std::move(name)) {}

  /// Throws: program_error for a default-constructed value.
  [[nodiscard]] graph& owner() const;
  [[nodiscard]] const std::string& name() const { return name_; }
  /// Throws: program_error with the first type error that the value depends on.
  [[nodiscard]] tensor_type type() const;
  [[nodiscard]] sizes shape() const { return type().shape; }

 private:
  graph* owner_ = nullptr;
  std::string name_;
};

/// A value, or a literal number that takes the element type of the other operand. The implicit
/// conversion notes the line of the expression, which an overloaded operator cannot.
struct operand {
  operand(value from, source_line at = source_line::here()) : recorded(std::move(from)), line(at) {}
  operand(double from, source_line at = source_line::here()) : literal(from), line(at) {}

  std::optional<value> recorded{};
  double literal = 0;
  source_line line;
};

}  // namespace starling::programs
