#include "aggregation/secure/fixed_point_scale.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "aggregation/secure/bucket_terms.hpp"
#include "messages/instruction_sets.hpp"

namespace starling::aggregation {

namespace {

/// Returns how many values it has limited. The factor is a power of two, so the product is exact.
/// The loop has no branch and no call, which lets the compiler vectorise it.
STARLING_EACH_SET
std::size_t scale_and_round(std::span<const float> values, float factor, float limit,
                            std::span<std::int32_t> out) {
  const std::size_t size = std::min(values.size(), out.size());
  std::size_t limited = 0;
  for (std::size_t i = 0; i < size; ++i) {
    const float scaled = values[i] * factor;
    const bool within = std::abs(scaled) <= limit;
    const float edge = std::isnan(scaled) ? 0.0F : std::copysign(limit, scaled);
    const float kept = within ? scaled : edge;
    const auto whole = static_cast<std::int32_t>(kept);
    const float rest = kept - static_cast<float>(whole);
    out[i] = whole + static_cast<std::int32_t>(rest + rest);  // halves round away from zero
    limited += within ? 0 : 1;
  }
  return limited;
}

}  // namespace

std::int32_t summand_max(std::size_t members) {
  constexpr std::size_t sum_max = std::numeric_limits<std::int32_t>::max();
  return static_cast<std::int32_t>(sum_max / std::max<std::size_t>(members, 1));
}

std::optional<fixed_point_scale> fixed_point_scale::for_sum(std::size_t members, double bound) {
  if (!(bound >= 1e-20 && bound <= 1e20) || members < 1 || members > bucket_size_max) {
    return std::nullopt;
  }
  const auto limit = static_cast<float>(bound);
  const double most = summand_max(members);
  double factor = std::ldexp(1.0, std::ilogb(most / limit));
  if (limit * factor > most) factor /= 2;  // the quotient was rounded up to a power of two
  return fixed_point_scale(factor, limit);
}

std::size_t fixed_point_scale::quantise(std::span<const float> values,
                                        std::span<std::int32_t> out) const {
  const auto factor = static_cast<float>(factor_);
  return scale_and_round(values, factor, bound_ * factor, out);
}

void fixed_point_scale::mean(std::span<const std::int32_t> sum, std::size_t count,
                             std::span<float> out) const {
  const double divisor = factor_ * static_cast<double>(count);
  const std::size_t size = std::min(sum.size(), out.size());
  for (std::size_t i = 0; i < size; ++i) out[i] = static_cast<float>(sum[i] / divisor);
}

}  // namespace starling::aggregation
