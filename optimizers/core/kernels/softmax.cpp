#include "optimizers/core/kernels/softmax.hpp"

#include <cmath>
#include <cstdint>
#include <numbers>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/core/kernels/softmax.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

std::size_t find_largest_index(const float* x, std::size_t size) {
  const hn::ScalableTag<float> d;
  const std::size_t lanes = hn::Lanes(d);
  if (std::isnan(x[0])) return 0;
  auto most = hn::Set(d, x[0]);
  std::size_t i = 0;
  for (; i + lanes <= size; i += lanes) {
    const auto next = hn::LoadU(d, x + i);
    most = hn::IfThenElse(hn::Gt(next, most), next, most);
  }
  float largest = hn::GetLane(hn::MaxOfLanes(d, most));
  for (; i < size; ++i) largest = x[i] > largest ? x[i] : largest;
  i = 0;
  while (i + lanes <= size && hn::AllFalse(d, hn::Eq(hn::LoadU(d, x + i), hn::Set(d, largest)))) {
    i += lanes;
  }
  while (x[i] != largest) ++i;
  return i;
}

#if HWY_HAVE_FLOAT64
constexpr std::size_t exp_vectors = 4;

/// Calls stage(0) to stage(exp_vectors - 1). One vector's chain of dependent operations is longer
/// than the processor looks ahead, so several go through each stage together.
template <class Stage>
HWY_INLINE void in_step(const Stage& stage) {
#pragma GCC unroll 4
  for (std::size_t v = 0; v < exp_vectors; ++v) stage(v);
}

/// x = exp(x) for -110 ≤ x ≤ 0, with a relative error below 2⁻³⁶: 2ᵏ times a Taylor polynomial.
template <class D, class V>
HWY_INLINE void exp_in_double(D d, V (&x)[exp_vectors]) {
  // Adding this rounds to an integer, and leaves the exponent field of 2ᵏ in the lowest bits.
  const auto shift = hn::Set(d, 0x1.8p52 + 1023);
  V shifted[exp_vectors], sum[exp_vectors];
  in_step([&](std::size_t v) {
    shifted[v] = hn::MulAdd(x[v], hn::Set(d, std::numbers::log2e), shift);
  });
  in_step([&](std::size_t v) {
    x[v] = hn::NegMulAdd(hn::Sub(shifted[v], shift), hn::Set(d, std::numbers::ln2), x[v]);
    sum[v] = hn::Set(d, 1.0 / 362'880);
  });
  constexpr double factorials[] = {40'320, 5'040, 720, 120, 24, 6, 2, 1, 1};
#pragma GCC unroll 9
  for (const double factorial : factorials) {
    in_step([&](std::size_t v) { sum[v] = hn::MulAdd(sum[v], x[v], hn::Set(d, 1 / factorial)); });
  }
  const hn::RebindToUnsigned<D> bits;
  in_step([&](std::size_t v) {
    x[v] = hn::Mul(sum[v], hn::BitCast(d, hn::ShiftLeft<52>(hn::BitCast(bits, shifted[v]))));
  });
}

/// x = std::exp(x - largest) for `exp_vectors` vectors of doubles. glibc's expf rounds a double
/// that is within 1.7 × 2⁻³⁴ of the exact value. Where all doubles that near round to one float,
/// that is its result. For the others, about one in 200, the library is called.
HWY_INLINE void exponentiate_group(float* x, float largest) {
  constexpr double margin = 0x1p-32;
  const hn::ScalableTag<double> wide;
  const hn::Rebind<float, decltype(wide)> d;
  const std::size_t lanes = hn::Lanes(d);
  const auto lowest = hn::Set(d, -110);  // its exponential rounds to zero
  const auto below = [&](std::size_t v) {
    return hn::Sub(hn::LoadU(d, x + v * lanes), hn::Set(d, largest));
  };
  hn::Vec<decltype(wide)> powers[exp_vectors];
  in_step([&](std::size_t v) {
    powers[v] = hn::PromoteTo(wide, hn::IfThenElse(hn::Lt(below(v), lowest), lowest, below(v)));
  });
  exp_in_double(wide, powers);
  auto all_sure = hn::FirstN(d, lanes);
  in_step([&](std::size_t v) {
    const auto low = hn::DemoteTo(d, hn::Mul(powers[v], hn::Set(wide, 1 - margin)));
    const auto high = hn::DemoteTo(d, hn::Mul(powers[v], hn::Set(wide, 1 + margin)));
    all_sure = hn::And(all_sure, hn::Eq(low, high));
    // What is left to do stays negative or NaN.
    hn::StoreU(hn::IfThenElse(hn::Eq(low, high), low, below(v)), d, x + v * lanes);
  });
  if (HWY_LIKELY(hn::AllTrue(d, all_sure))) return;
  for (std::size_t i = 0; i < exp_vectors * lanes; ++i) {
    if (x[i] < 0) x[i] = std::exp(x[i]);
  }
}
#endif

float exponentiate_all(float* x, std::size_t size, float largest) {
  float sum = 0;
  std::size_t done = 0;
  std::size_t summed = 0;
#if HWY_HAVE_FLOAT64
  const std::size_t group = exp_vectors * hn::Lanes(hn::ScalableTag<double>());
  for (; done + group <= size; done += group) {
    exponentiate_group(x + done, largest);
    if (done < 2 * group) continue;  // the sum lags, so that it need not wait for its terms
#pragma GCC unroll 16
    for (std::size_t k = 0; k < group; ++k) sum += x[summed + k];
    summed += group;
  }
#endif
  for (; done < size; ++done) x[done] = std::exp(x[done] - largest);
  for (; summed < size; ++summed) sum += x[summed];
  return sum;
}

void rescale_all(float* x, std::size_t size, float first, float second, float divisor) {
  const hn::ScalableTag<float> d;
  std::size_t i = 0;
  for (; i + hn::Lanes(d) <= size; i += hn::Lanes(d)) {
    const auto scaled = hn::Mul(hn::LoadU(d, x + i), hn::Set(d, first));
    hn::StoreU(hn::Div(hn::Mul(scaled, hn::Set(d, second)), hn::Set(d, divisor)), d, x + i);
  }
  for (; i < size; ++i) x[i] = x[i] * first * second / divisor;
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(find_largest_index);
HWY_EXPORT(exponentiate_all);
HWY_EXPORT(rescale_all);

std::size_t index_of_largest(std::span<const float> x) {
  return HWY_DYNAMIC_DISPATCH(find_largest_index)(x.data(), x.size());
}

float exponentiate(std::span<float> x, float largest) {
  return HWY_DYNAMIC_DISPATCH(exponentiate_all)(x.data(), x.size(), largest);
}

void rescale(std::span<float> x, float first, float second, float divisor) {
  HWY_DYNAMIC_DISPATCH(rescale_all)(x.data(), x.size(), first, second, divisor);
}

}  // namespace starling::optimizers::kernels
#endif
