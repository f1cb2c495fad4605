#include "optimizers/core/kernels/products/bf16_tile.hpp"

#include <cstdint>
#include <cstring>

#if defined(__x86_64__)
#include <immintrin.h>
#endif

// Highway 1.0 has no target for AVX-512 BF16, so the kernel is a template over one register of 16
// words. Registers are passed by reference: only functions that are compiled for AVX-512 may pass
// one by value.

namespace starling::optimizers::kernels {

namespace {

constexpr std::size_t bf16_lanes = 16;
constexpr std::size_t bf16_vectors = 4;  // 24 sums, 4 right factors and a left one, in 32 registers
constexpr std::size_t bf16_columns = bf16_vectors * bf16_lanes;
static_assert(bf16_columns <= tile_columns_max);

template <class Register, bool ByDepth>
[[gnu::always_inline]] inline void multiply_bf16_panels(const tile& t) {
  Register sums[tile_rows * bf16_vectors];
#pragma GCC unroll 24
  for (std::size_t i = 0; i < tile_rows * bf16_vectors; ++i) {
    sums[i].load(t.start + i / bf16_vectors * t.start_stride + i % bf16_vectors * bf16_lanes);
  }
  const float* left = t.left;
  const std::size_t row_stride = ByDepth ? 1 : t.left_stride;
  const float* const end = t.right + t.depth * bf16_columns;
  for (const float* right = t.right; right != end; right += bf16_columns) {
    Register factors[bf16_vectors];
#pragma GCC unroll 4
    for (std::size_t v = 0; v < bf16_vectors; ++v) factors[v].load(right + v * bf16_lanes);
#pragma GCC unroll 6
    for (std::size_t r = 0; r < tile_rows; ++r) {
      Register pair;
      pair.broadcast(left + r * row_stride);
#pragma GCC unroll 4
      for (std::size_t v = 0; v < bf16_vectors; ++v) {
        sums[r * bf16_vectors + v].add_products(pair, factors[v]);
      }
    }
    left += ByDepth ? word_group : 1;
  }
  float* const result = t.result;
  const std::size_t stride = t.result_stride;
#pragma GCC unroll 24
  for (std::size_t i = 0; i < tile_rows * bf16_vectors; ++i) {
    sums[i].store(result + i / bf16_vectors * stride + i % bf16_vectors * bf16_lanes);
  }
}

template <class Register>
[[gnu::always_inline]] inline void multiply_bf16_tile(const tile& t) {
  if (t.left_stride == left_by_depth) return multiply_bf16_panels<Register, true>(t);
  multiply_bf16_panels<Register, false>(t);
}

/// Follows the pseudocode of VDPBF16PS in Intel's Software Developer's Manual: the upper halves
/// come first, and each addition rounds. A product of two bfloat16 is exact in float32.
class portable_register {
 public:
  void load(const float* from) { std::memcpy(words_, from, sizeof words_); }
  void store(float* to) const { std::memcpy(to, words_, sizeof words_); }
  void broadcast(const float* from) {
    for (auto& one : words_) std::memcpy(&one, from, sizeof one);
  }
  void add_products(const portable_register& a, const portable_register& b) {
    constexpr std::uint32_t upper = 0xffff0000;
    for (std::size_t i = 0; i < bf16_lanes; ++i) {
      float sum = as_float(words_[i]);
      sum += as_float(a.words_[i] & upper) * as_float(b.words_[i] & upper);
      sum += as_float(a.words_[i] << 16U) * as_float(b.words_[i] << 16U);
      words_[i] = __builtin_bit_cast(std::uint32_t, sum);
    }
  }

 private:
  static float as_float(std::uint32_t bits) { return __builtin_bit_cast(float, bits); }

  std::uint32_t words_[bf16_lanes];
};

void multiply_portable_tile(const tile& t) {
  multiply_bf16_tile<portable_register>(t);
}

#if defined(__x86_64__)
#define STARLING_AVX512_BF16 gnu::target("avx512f,avx512bw,avx512bf16")

class native_register {
 public:
  [[STARLING_AVX512_BF16]] void load(const float* from) { words_ = _mm512_loadu_ps(from); }
  [[STARLING_AVX512_BF16]] void store(float* to) const { _mm512_storeu_ps(to, words_); }
  [[STARLING_AVX512_BF16]] void broadcast(const float* from) { words_ = _mm512_set1_ps(*from); }
  [[STARLING_AVX512_BF16]] void add_products(const native_register& a, const native_register& b) {
    words_ = _mm512_dpbf16_ps(words_, reinterpret_cast<__m512bh>(a.words_),
                              reinterpret_cast<__m512bh>(b.words_));
  }

 private:
  __m512 words_;
};

[[STARLING_AVX512_BF16, gnu::flatten]] void multiply_native_tile(const tile& t) {
  multiply_bf16_tile<native_register>(t);
}

#undef STARLING_AVX512_BF16
#endif

}  // namespace

std::optional<tile_kernel> native_bf16_kernel() {
#if defined(__x86_64__)
  if (__builtin_cpu_supports("avx512bw") != 0 && __builtin_cpu_supports("avx512bf16") != 0) {
    return tile_kernel{.columns = bf16_columns, .bf16 = true, .multiply = multiply_native_tile};
  }
#endif
  return std::nullopt;
}

tile_kernel portable_bf16_kernel() {
  return {.columns = bf16_columns, .bf16 = true, .multiply = multiply_portable_tile};
}

}  // namespace starling::optimizers::kernels
