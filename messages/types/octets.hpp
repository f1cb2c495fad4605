#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace starling::messages {

/// `Size` bytes with a meaning, such as a key or a signature, ordered as text is: two of different
/// meaning neither mix nor convert. For what is public; what is not is a `secret`.
template <class Tag, std::size_t Size>
struct octets {
  static constexpr std::size_t size = Size;
  std::array<std::byte, Size> value{};

  /// None unless there are exactly `Size` bytes.
  static constexpr std::optional<octets> from(std::span<const std::byte> bytes) {
    if (bytes.size() != Size) return std::nullopt;
    octets out;
    std::copy(bytes.begin(), bytes.end(), out.value.begin());
    return out;
  }
  bool operator==(const octets& other) const {
    return std::memcmp(value.data(), other.value.data(), Size) == 0;
  }
  std::strong_ordering operator<=>(const octets& other) const {
    return std::memcmp(value.data(), other.value.data(), Size) <=> 0;
  }
  [[nodiscard]] constexpr std::span<const std::byte, Size> bytes() const { return value; }
  /// The first eight bytes as a number whose order is theirs.
  [[nodiscard]] constexpr std::uint64_t prefix() const {
    static_assert(Size >= 8);
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < 8; ++i) {
      number = number << 8U | std::to_integer<std::uint64_t>(value[i]);
    }
    return number;
  }
};

/// Two lowercase digits a byte.
std::string to_hex(std::span<const std::byte> bytes);
/// Fills `out` from twice as many digits of either case; false, and `out` unspecified, otherwise.
[[nodiscard]] bool from_hex(std::string_view digits, std::span<std::byte> out);

/// None unless it is 2 · `Size` hexadecimal digits.
template <class Octets>
std::optional<Octets> octets_from_hex(std::string_view digits) {
  Octets out;
  if (!from_hex(digits, out.value)) return std::nullopt;
  return out;
}

}  // namespace starling::messages
