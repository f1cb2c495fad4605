#include "optimizers/core/kernels/halves.hpp"

#include <cstdint>

#include "messages/instruction_sets.hpp"

// Plain loops without branches, which the compiler turns into vectors. GCC inlines no
// `std::bit_cast` into a function for another instruction set, hence the builtin.

namespace starling::optimizers::kernels {

namespace {

using word = std::uint32_t;
using stored_half [[gnu::may_alias]] = std::uint16_t;

constexpr word infinite = 0x7f800000;
constexpr word fp16_infinite = 0x7c00;
constexpr word rebias = (127 - 15) << 23;
constexpr word one_half = 0x3f000000;  // beside 0.5, the last bit is worth fp16's least, 2^-24

[[gnu::always_inline]] inline word either(bool first, word a, word b) {
  const word mask = -static_cast<word>(first);
  return (a & mask) | (b & ~mask);
}

[[gnu::always_inline]] inline word to_bf16(float x) {
  const auto bits = __builtin_bit_cast(word, x);
  return either((bits & 0x7fffffffU) > infinite, 0x7fc0,
                (bits + 0x7fff + ((bits >> 16U) & 1U)) >> 16U);
}

[[gnu::always_inline]] inline float from_bf16(word half) {
  return __builtin_bit_cast(float, half << 16U);
}

[[gnu::always_inline]] inline word to_fp16(float x, word most) {
  const auto bits = __builtin_bit_cast(word, x);
  const word size = bits & 0x7fffffffU;
  const word small = __builtin_bit_cast(word, __builtin_bit_cast(float, size) + 0.5F) - one_half;
  const word normal = (size - rebias + 0xfff + ((size >> 13U) & 1U)) >> 13U;
  const word finite =
      either(size < rebias + (1U << 23U), small, either(normal < most, normal, most));
  return ((bits >> 16U) & 0x8000U) | either(size > infinite, 0x7e00, finite);
}

[[gnu::always_inline]] inline float from_fp16(word half) {
  const word size = half & 0x7fffU;
  const auto small = __builtin_bit_cast(word, __builtin_bit_cast(float, one_half + size) - 0.5F);
  const word normal = (size << 13U) + either(size >= fp16_infinite, 2 * rebias, rebias);
  return __builtin_bit_cast(float, ((half & 0x8000U) << 16U) | either(size < 0x400, small, normal));
}

STARLING_EACH_SET void narrow(bool bf16, const float* from, std::size_t n, stored_half* to) {
  if (bf16) {
    for (std::size_t i = 0; i < n; ++i) to[i] = static_cast<std::uint16_t>(to_bf16(from[i]));
    return;
  }
  for (std::size_t i = 0; i < n; ++i) {
    to[i] = static_cast<std::uint16_t>(to_fp16(from[i], fp16_infinite - 1));
  }
}

STARLING_EACH_SET void narrow_pairs(const float* first, const float* second, std::size_t n,
                                    float* to) {
  for (std::size_t i = 0; i < n; ++i) {
    to[i] = __builtin_bit_cast(float, to_bf16(first[i]) | (to_bf16(second[i]) << 16U));
  }
}

STARLING_EACH_SET void widen(bool bf16, const stored_half* from, std::size_t n, float* to) {
  if (bf16) {
    for (std::size_t i = 0; i < n; ++i) to[i] = from_bf16(from[i]);
    return;
  }
  for (std::size_t i = 0; i < n; ++i) to[i] = from_fp16(from[i]);
}

STARLING_EACH_SET void there_and_back(bool bf16, float* x, std::size_t n) {
  if (bf16) {
    for (std::size_t i = 0; i < n; ++i) x[i] = from_bf16(to_bf16(x[i]));
    return;
  }
  for (std::size_t i = 0; i < n; ++i) x[i] = from_fp16(to_fp16(x[i], fp16_infinite));
}

}  // namespace

void pack_halves(half_format format, std::span<const float> numbers, float* packed) {
  narrow(format == half_format::bf16, numbers.data(), numbers.size(),
         reinterpret_cast<stored_half*>(packed));
}

void pack_bf16_pairs(std::span<const float> first, const float* second, float* packed) {
  narrow_pairs(first.data(), second, first.size(), packed);
}

void unpack_halves(half_format format, const float* packed, std::span<float> numbers) {
  widen(format == half_format::bf16, reinterpret_cast<const stored_half*>(packed), numbers.size(),
        numbers.data());
}

void round_to_halves(half_format format, std::span<float> numbers) {
  there_and_back(format == half_format::bf16, numbers.data(), numbers.size());
}

}  // namespace starling::optimizers::kernels
