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

/// RFC: 4648; `standard` is section 4 with padding, and `url` section 5 without.
enum class base64_variant { standard, url };

std::string encode_base64(std::span<const std::byte> bytes,
                          base64_variant variant = base64_variant::standard);

/// None unless `text` is exactly a standard encoding, so that bytes have one encoding.
std::optional<std::string> decode_base64(std::string_view text);

}  // namespace starling::messages
