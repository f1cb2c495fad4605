#pragma once

#include <cstddef>
#include <string_view>

namespace starling::messages {

/// Whether `text` is exactly this many lowercase hexadecimal digits, as `to_hex` writes them.
constexpr bool is_lowercase_hex(std::string_view text, std::size_t digits) {
  return text.size() == digits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

}  // namespace starling::messages
