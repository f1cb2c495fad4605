#pragma once

#include <cstddef>

#include "messages/agent/fixed_point.hpp"

// The inner loops of fixed-point training. They give the same bits on every processor.

namespace starling::optimizers::fixed_kernels {

using messages::q20;

/// Adds a sum of products, in units of 2^-40, to `value`. Rounds half up and saturates.
inline q20 add_rounded(q20 value, std::int64_t products) {
  return messages::saturated(value + ((products + messages::q20_one / 2) >> messages::q20_bits));
}

/// Adds the next two products to `sum`, and advances both pointers.
[[gnu::always_inline]] inline void accumulate_pair(std::int64_t& sum, const q20*& a,
                                                   const q20*& b) {
#ifdef __thumb2__
  // GCC does not combine the loads, and needs about twice as many instructions.
  q20 a0, a1, b0, b1;
  asm("ldrd %[a0], %[a1], [%[a]], #8\n"
      "ldrd %[b0], %[b1], [%[b]], #8\n"
      "smlal %Q[sum], %R[sum], %[a0], %[b0]\n"
      "smlal %Q[sum], %R[sum], %[a1], %[b1]"
      : [sum] "+r"(sum), [a] "+r"(a), [b] "+r"(b), [a0] "=&r"(a0), [a1] "=&r"(a1), [b0] "=&r"(b0),
        [b1] "=&r"(b1)
      :
      : "memory");
#else
  sum += std::int64_t{*a++} * *b++;
  sum += std::int64_t{*a++} * *b++;
#endif
}

/// The exact dot product, in units of 2^-40. It cannot overflow with fewer than 512 elements.
[[gnu::noinline]] inline std::int64_t dot(const q20* row, std::span<const q20> inputs) {
  constexpr std::size_t block = 8;
  const q20* x = inputs.data();
  std::int64_t sum = 0;
  for (std::size_t n = inputs.size() / block; n > 0; --n) {
#pragma GCC unroll 4
    for (std::size_t i = 0; i < block; i += 2) accumulate_pair(sum, row, x);
  }
  for (std::size_t n = inputs.size() % block; n > 0; --n) sum += std::int64_t{*row++} * *x++;
  return sum;
}

/// Adds the rounded upper word of a × b to `value`: SMMLAR in Arm's DSP extension.
inline std::int32_t multiply_add_upper(std::int32_t value, std::int32_t a, std::int32_t b) {
#if defined(__arm__) && defined(__ARM_FEATURE_DSP)
  asm("smmlar %0, %1, %2, %0" : "+r"(value) : "r"(a), "r"(b));
  return value;
#else
  return value + static_cast<std::int32_t>((std::int64_t{a} * b + (std::int64_t{1} << 31)) >> 32);
#endif
}

/// Sets row[i] to add_rounded(row[i], factor × inputs[i]).
[[gnu::noinline]] inline void add_scaled(q20* row, q20 factor, std::span<const q20> inputs) {
  constexpr std::size_t block = 8;
  const q20* x = inputs.data();
  const q20* const end = x + inputs.size();
  // A factor below 1/2 also fits a word in units of 2^-32, and the upper word of its product is
  // then a q20. Factors include the learning rate, so larger ones are rare.
  if (factor >= -messages::q20_one / 2 && factor < messages::q20_one / 2) {
    const std::int32_t scaled = factor * (1 << (32 - messages::q20_bits));
    for (std::size_t n = inputs.size() / block; n > 0; --n) {
#pragma GCC unroll 8
      for (std::size_t i = 0; i < block; ++i, ++row, ++x)
        *row = messages::saturated(multiply_add_upper(*row, scaled, *x));
    }
  }
  for (; x != end; ++row, ++x) *row = add_rounded(*row, std::int64_t{factor} * *x);
}

}  // namespace starling::optimizers::fixed_kernels
