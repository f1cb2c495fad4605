#pragma once

#include <cstddef>
#include <span>

// Numbers in 16 bits, two in the place of a float. Rounding is to the nearest, ties to even.

namespace starling::optimizers::kernels {

enum class half_format : unsigned char {
  fp16,  ///< IEEE 754 binary16: 11 significant bits, from 6e-8 to 65,504.
  bf16,  ///< The upper half of a float32: 8 significant bits.
};

/// Floats that have room for `count` halves.
constexpr std::size_t packed_size(std::size_t count) {
  return (count + 1) / 2;
}

/// What is too large for fp16 becomes the largest that there is.
void pack_halves(half_format format, std::span<const float> numbers, float* packed);
/// Each float of `packed` gets one bfloat16 of `first` and then the one at its place in `second`.
void pack_bf16_pairs(std::span<const float> first, const float* second, float* packed);
void unpack_halves(half_format format, const float* packed, std::span<float> numbers);
/// In place; what is too large becomes infinite, so that an overflow is seen.
void round_to_halves(half_format format, std::span<float> numbers);

}  // namespace starling::optimizers::kernels
