#pragma once

#include <string>
#include <vector>

namespace starling::messages {

/// Returns the names separated by commas: "a, b, c".
inline std::string listed(const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

}  // namespace starling::messages
