#include "aggregation/kernels/sum_of_changes.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <vector>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "aggregation/kernels/sum_of_changes.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::aggregation::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

/// change[k] += factor · (row[k] - origin[k]); an origin of nullptr is zero.
void gather_change(const float* row, const float* origin, double factor, std::size_t size,
                   double* change) {
  const hn::ScalableTag<double> d;
  const hn::Rebind<float, decltype(d)> f;
  const auto scale = hn::Set(d, factor);
  std::size_t k = 0;
  for (; k + hn::Lanes(d) <= size; k += hn::Lanes(d)) {
    auto apart = hn::PromoteTo(d, hn::LoadU(f, row + k));
    if (origin != nullptr) apart = hn::Sub(apart, hn::PromoteTo(d, hn::LoadU(f, origin + k)));
    hn::StoreU(hn::Add(hn::LoadU(d, change + k), hn::Mul(scale, apart)), d, change + k);
  }
  for (; k < size; ++k) {
    change[k] += factor * (double{row[k]} - (origin != nullptr ? double{origin[k]} : 0.0));
  }
}

/// sum[k] += change[k], clamped. Instruction sets disagree on the minimum of a NaN, so it compares.
void apply_change(const double* change, std::size_t size, float* sum) {
  constexpr double most = std::numeric_limits<float>::max();
  const hn::ScalableTag<double> d;
  const hn::Rebind<float, decltype(d)> f;
  const auto high = hn::Set(d, most);
  const auto low = hn::Set(d, -most);
  std::size_t k = 0;
  for (; k + hn::Lanes(d) <= size; k += hn::Lanes(d)) {
    auto next = hn::Add(hn::PromoteTo(d, hn::LoadU(f, sum + k)), hn::LoadU(d, change + k));
    next = hn::IfThenElse(hn::Lt(next, low), low, next);
    next = hn::IfThenElse(hn::Lt(high, next), high, next);
    hn::StoreU(hn::DemoteTo(f, next), f, sum + k);
  }
  for (; k < size; ++k) {
    sum[k] = static_cast<float>(std::clamp(double{sum[k]} + change[k], -most, most));
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::aggregation::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::aggregation::kernels {

HWY_EXPORT(gather_change);
HWY_EXPORT(apply_change);

void add_changes(const rows& all, std::span<const double> factors, std::span<const float> origin,
                 std::span<float> sum, const workers& threads) {
  constexpr std::size_t strip = 512;
  each_chunk(threads, sum.size(), [&](std::size_t begin, std::size_t columns) {
    column_reader reader(all);
    std::vector<float> mixed(all.mixing.empty() ? 0 : factors.size() * strip);
    std::array<double, strip> change{};
    for (const std::size_t end = begin + columns; begin < end; begin += strip) {
      const std::size_t width = std::min(strip, end - begin);
      if (!mixed.empty()) reader.load(begin, width, mixed.data(), strip);
      const float* from = origin.empty() ? nullptr : origin.data() + begin;
      std::fill_n(change.begin(), width, 0.0);
      for (std::size_t i = 0; i < factors.size(); ++i) {
        const float* row = mixed.empty() ? all.stored[i] + begin : mixed.data() + i * strip;
        HWY_DYNAMIC_DISPATCH(gather_change)(row, from, factors[i], width, change.data());
      }
      HWY_DYNAMIC_DISPATCH(apply_change)(change.data(), width, sum.data() + begin);
    }
  });
}

}  // namespace starling::aggregation::kernels
#endif
