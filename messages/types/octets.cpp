#include "messages/types/octets.hpp"

namespace starling::messages {

namespace {

constexpr std::string_view hex_digits = "0123456789abcdef";

/// 0 … 15; 16 for what is no digit.
constexpr unsigned digit_value(char c) {
  if (c >= '0' && c <= '9') return static_cast<unsigned>(c - '0');
  if (c >= 'a' && c <= 'f') return static_cast<unsigned>(c - 'a') + 10;
  if (c >= 'A' && c <= 'F') return static_cast<unsigned>(c - 'A') + 10;
  return 16;
}

}  // namespace

std::string to_hex(std::span<const std::byte> bytes) {
  std::string text(2 * bytes.size(), '0');
  auto digit = text.begin();
  for (const std::byte b : bytes) {
    const auto value = std::to_integer<unsigned>(b);
    *digit++ = hex_digits[value >> 4U];
    *digit++ = hex_digits[value & 15U];
  }
  return text;
}

bool from_hex(std::string_view digits, std::span<std::byte> out) {
  if (digits.size() != 2 * out.size()) return false;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const unsigned high = digit_value(digits[2 * i]);
    const unsigned low = digit_value(digits[2 * i + 1]);
    if (high > 15 || low > 15) return false;
    out[i] = static_cast<std::byte>(high << 4U | low);
  }
  return true;
}

}  // namespace starling::messages
