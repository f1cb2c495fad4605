#include "optimizers/core/data/number_type.hpp"

#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>

namespace starling::optimizers {
namespace {

/// IEEE 754's binary16: a sign, 5 bits of exponent, 10 of fraction.
float from_half(std::uint16_t bits) {
  const int exponent = bits >> 10U & 31U;
  const int fraction = bits & 1023U;
  float size = std::ldexp(static_cast<float>(1024 + fraction), exponent - 25);
  if (exponent == 0) size = std::ldexp(static_cast<float>(fraction), -24);
  if (exponent == 31) {
    size = fraction == 0 ? std::numeric_limits<float>::infinity()
                         : std::numeric_limits<float>::quiet_NaN();
  }
  return (bits & 0x8000U) != 0 ? -size : size;
}

/// `convert` makes a float of the bits of one number, whatever this machine's byte order is.
template <class Bits, class Convert>
void append(std::span<const unsigned char> bytes, bool big_endian, std::vector<float>& out,
            Convert convert) {
  constexpr std::size_t size = sizeof(Bits);
  for (std::size_t at = 0; at + size <= bytes.size(); at += size) {
    std::uint64_t bits = 0;
    for (std::size_t i = 0; i < size; ++i) {
      bits = bits << 8U | bytes[at + (big_endian ? i : size - 1 - i)];
    }
    out.push_back(convert(static_cast<Bits>(bits)));
  }
}

template <class Signed, class Bits>
void append_whole(std::span<const unsigned char> bytes, const number_type& type,
                  std::vector<float>& out) {
  if (type.kind == 'i') {
    append<Bits>(bytes, type.big_endian, out,
                 [](Bits b) { return static_cast<float>(static_cast<Signed>(b)); });
  } else {
    append<Bits>(bytes, type.big_endian, out, [](Bits b) { return static_cast<float>(b); });
  }
}

}  // namespace

bool is_known(const number_type& type) {
  const std::size_t bytes = type.bytes;
  if (type.kind == 'b') return bytes == 1;
  if (type.kind == 'f') return bytes == 2 || bytes == 4 || bytes == 8;
  return (type.kind == 'i' || type.kind == 'u') && bytes <= 8 && std::has_single_bit(bytes);
}

std::string to_string(const number_type& type) {
  if (type.kind == 'b') return "bool";
  return (type.kind == 'f'   ? "float"
          : type.kind == 'i' ? "int"
                             : "uint") +
         std::to_string(8 * type.bytes);
}

void append_numbers(std::span<const unsigned char> bytes, const number_type& type,
                    std::vector<float>& out) {
  const bool real = type.kind == 'f';
  switch (type.bytes) {
    case 1:
      return append_whole<std::int8_t, std::uint8_t>(bytes, type, out);
    case 2:
      if (real) return append<std::uint16_t>(bytes, type.big_endian, out, from_half);
      return append_whole<std::int16_t, std::uint16_t>(bytes, type, out);
    case 4:
      if (real)
        return append<std::uint32_t>(bytes, type.big_endian, out,
                                     std::bit_cast<float, std::uint32_t>);
      return append_whole<std::int32_t, std::uint32_t>(bytes, type, out);
    default:
      if (real) {
        return append<std::uint64_t>(bytes, type.big_endian, out, [](std::uint64_t b) {
          return static_cast<float>(std::bit_cast<double>(b));
        });
      }
      return append_whole<std::int64_t, std::uint64_t>(bytes, type, out);
  }
}

}  // namespace starling::optimizers
