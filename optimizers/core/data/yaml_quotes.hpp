#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace starling::optimizers {

/// Both count from 1.
struct yaml_position {
  std::size_t line = 0;
  std::size_t column = 0;
};

/// In a text that yaml-cpp has accepted. If a text ends with a line break, that library takes all
/// that follows an unclosed quotation mark for one value.
std::optional<yaml_position> find_unclosed_quote(const std::string& text);

}  // namespace starling::optimizers
