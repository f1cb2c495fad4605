#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace starling::messages {

inline std::span<const std::byte> text_bytes(std::string_view text) {
  return std::as_bytes(std::span(text));
}

/// RFC: 4648, section 4, with padding.
std::string encode_base64(std::span<const std::byte> bytes);

/// None unless `text` is exactly what `encode_base64` writes, so that bytes have one encoding.
std::optional<std::string> decode_base64(std::string_view text);

}  // namespace starling::messages
