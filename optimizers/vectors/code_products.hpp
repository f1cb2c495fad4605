#pragma once

#include <cstddef>
#include <cstdint>

// The inner products of vector search, for the processor's best instruction set.

namespace starling::optimizers {

/// The integer products take sizes that are multiples of this.
inline constexpr std::size_t code_block = 16;

float float_product(const float* a, const float* b, std::size_t size);

std::int32_t word_product(const std::int16_t* query, const std::int16_t* code, std::size_t size);

/// The product with unsigned numbers of 8, 4 or 1 bits. Field p of byte j, counted from the lowest
/// bit, is number p · bytes + j.
///
/// Shape: `query` has bytes · 8 / bits numbers.
std::int32_t packed_product(const std::int16_t* query, const std::uint8_t* code, std::size_t bytes,
                            unsigned bits);

}  // namespace starling::optimizers
