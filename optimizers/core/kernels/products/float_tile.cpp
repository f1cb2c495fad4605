#include "optimizers/core/kernels/products/float_tile.hpp"

#include <algorithm>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/core/kernels/products/float_tile.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

using tile_tag = hn::ScalableTag<float>;
constexpr std::size_t tile_lanes = hn::MaxLanes(tile_tag());
// The sums take 24 of AVX-512's 32 registers, and 12 of 16 elsewhere.
constexpr std::size_t tile_vectors =
    std::max<std::size_t>(HWY_TARGET <= HWY_AVX3 ? 4 : 2, word_group / tile_lanes);
static_assert(tile_vectors * tile_lanes <= tile_columns_max);

template <bool ByDepth>
HWY_INLINE void multiply_panels(const tile& t) {
  const tile_tag d;
  hn::Vec<tile_tag> sums[tile_rows][tile_vectors];
#pragma GCC unroll 8
  for (std::size_t r = 0; r < tile_rows; ++r) {
#pragma GCC unroll 8
    for (std::size_t v = 0; v < tile_vectors; ++v) {
      sums[r][v] = hn::LoadU(d, t.start + r * t.start_stride + v * tile_lanes);
    }
  }
  const float* left = t.left;
  const std::size_t row_stride = ByDepth ? 1 : t.left_stride;
  const float* const end = t.right + t.depth * tile_vectors * tile_lanes;
#pragma GCC unroll 4
  for (const float* right = t.right; right != end; right += tile_vectors * tile_lanes) {
#pragma GCC unroll 8
    for (std::size_t r = 0; r < tile_rows; ++r) {
      const auto one = hn::Set(d, left[r * row_stride]);
#pragma GCC unroll 8
      for (std::size_t v = 0; v < tile_vectors; ++v) {
        sums[r][v] = hn::MulAdd(one, hn::LoadU(d, right + v * tile_lanes), sums[r][v]);
      }
    }
    left += ByDepth ? word_group : 1;
  }
  float* const result = t.result;
  const std::size_t stride = t.result_stride;
#pragma GCC unroll 8
  for (std::size_t r = 0; r < tile_rows; ++r) {
#pragma GCC unroll 8
    for (std::size_t v = 0; v < tile_vectors; ++v) {
      hn::StoreU(sums[r][v], d, result + r * stride + v * tile_lanes);
    }
  }
}

void multiply_float_tile(const tile& t) {
  if (t.left_stride == left_by_depth) return multiply_panels<true>(t);
  multiply_panels<false>(t);
}

tile_kernel describe_float_tile() {
  return {.columns = tile_vectors * tile_lanes, .bf16 = false, .multiply = multiply_float_tile};
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(describe_float_tile);

tile_kernel float_tile_kernel() {
  return HWY_DYNAMIC_DISPATCH(describe_float_tile)();
}

}  // namespace starling::optimizers::kernels
#endif
