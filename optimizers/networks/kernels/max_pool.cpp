#include "optimizers/networks/kernels/max_pool.hpp"

#include <type_traits>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/networks/kernels/max_pool.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

/// Calls part(tag, side, corner, square) for each vector of channels of each square: where its
/// first pixel is, and where it is among the squares.
template <class Side, class Part>
HWY_INLINE void over_squares_of(const pool& all, Side side, const Part& part) {
  const hn::ScalableTag<float> wide;
  const hn::CappedTag<float, 1> narrow;
  const std::size_t lanes = hn::Lanes(wide);
  std::size_t square = 0;
  for (std::size_t y = 0; y < all.height; ++y) {
    for (std::size_t x = 0; x < all.width; ++x, square += all.channels) {
      const std::size_t corner = (y * all.row + x * all.channels) * side;
      std::size_t c = 0;
      for (; c + lanes <= all.channels; c += lanes) part(wide, side, corner + c, square + c);
      for (; c < all.channels; ++c) part(narrow, side, corner + c, square + c);
    }
  }
}

/// The usual side is a constant, so that the loops over a square are unrolled.
template <class Part>
HWY_INLINE void over_squares(const pool& all, const Part& part) {
  if (all.side == 2) return over_squares_of(all, std::integral_constant<std::size_t, 2>(), part);
  over_squares_of(all, all.side, part);
}

void find_largest(pool all, const float* HWY_RESTRICT from, float* HWY_RESTRICT to) {
  over_squares(all, [&](auto d, auto side, std::size_t corner, std::size_t square) {
    auto most = hn::LoadU(d, from + corner);
    for (std::size_t y = 0; y < side; ++y) {
      for (std::size_t x = 0; x < side; ++x) {
        most = hn::Max(most, hn::LoadU(d, from + corner + y * all.row + x * all.channels));
      }
    }
    hn::StoreU(most, d, to + square);
  });
}

void give(pool all, const float* HWY_RESTRICT from, const float* HWY_RESTRICT largest,
          const float* HWY_RESTRICT deltas, float* HWY_RESTRICT to) {
  over_squares(all, [&](auto d, auto side, std::size_t corner, std::size_t square) {
    const auto most = hn::LoadU(d, largest + square);
    auto left = hn::LoadU(d, deltas + square);
    for (std::size_t y = 0; y < side; ++y) {
      for (std::size_t x = 0; x < side; ++x) {
        const std::size_t at = corner + y * all.row + x * all.channels;
        const auto is = hn::Eq(hn::LoadU(d, from + at), most);
        hn::StoreU(hn::IfThenElseZero(is, left), d, to + at);
        left = hn::IfThenZeroElse(is, left);
      }
    }
  });
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(find_largest);
HWY_EXPORT(give);

void take_largest(const pool& all, const float* from, float* to) {
  HWY_DYNAMIC_DISPATCH(find_largest)(all, from, to);
}

void give_to_largest(const pool& all, const float* from, const float* largest, const float* deltas,
                     float* to) {
  HWY_DYNAMIC_DISPATCH(give)(all, from, largest, deltas, to);
}

}  // namespace starling::optimizers::kernels
#endif
