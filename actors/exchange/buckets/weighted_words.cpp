#include "actors/exchange/buckets/weighted_words.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "aggregation/secure/fixed_point_scale.hpp"
#include "messages/assertion.hpp"

namespace starling::actors {

std::uint64_t rounded_weight(std::uint64_t examples) {
  std::uint64_t step = 1;
  while (examples / step >= 100) step *= 10;
  const bool rounds_up = step > 1 && examples % step >= step / 2;
  return (examples / step + (rounds_up ? 1 : 0)) * step;
}

weighted_words::weighted_words(std::size_t members, double unit)
    : unit_(unit),
      word_max_(aggregation::summand_max(members)),
      low_bits_(static_cast<int>(std::bit_width(static_cast<std::uint64_t>(word_max_)))) {}

weighted_words::encoded weighted_words::encode(std::span<const float> base,
                                               std::span<const float> model,
                                               std::uint64_t weight) const {
  STARLING_ASSERT(base.size() == model.size(), "an update has another size than its base");
  encoded out{std::vector<std::int32_t>(weighted_word_count(base.size()))};
  const auto most = static_cast<double>(word_max_ << low_bits_);
  const std::int64_t radix = std::int64_t{1} << low_bits_;
  const double factor = static_cast<double>(weight) / unit_;
  double length = 0;
  double error = 0;
  const auto write = [&](std::size_t i, double exact) {
    const bool fits = std::abs(exact) <= most;
    const std::int64_t whole = std::llrint(fits ? exact : std::copysign(most, exact));
    const std::int64_t high = (whole + radix / 2) >> low_bits_;
    out.clipped += fits ? 0 : 1;
    out.words[2 * i] = static_cast<std::int32_t>(whole - high * radix);
    out.words[2 * i + 1] = static_cast<std::int32_t>(high);
    return exact - static_cast<double>(whole);
  };
  for (std::size_t i = 0; i < base.size(); ++i) {
    const double exact = (static_cast<double>(model[i]) - static_cast<double>(base[i])) * factor;
    const double rest = write(i, exact);
    length += exact * exact;
    error += rest * rest;
  }
  write(base.size(), static_cast<double>(weight));
  out.is_coarse = 100 * error > length;
  return out;
}

std::int64_t weighted_words::value_at(std::span<const std::int32_t> words, std::size_t i) const {
  return words[2 * i] + words[2 * i + 1] * (std::int64_t{1} << low_bits_);
}

std::uint64_t weighted_words::total_weight(std::span<const std::int32_t> sum) const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(value_at(sum, sum.size() / 2 - 1), 0));
}

void weighted_words::decode(std::span<const float> base, std::span<const std::int32_t> sum,
                            std::span<float> model) const {
  STARLING_ASSERT(sum.size() == weighted_word_count(base.size()), "a sum has another size");
  const double step = unit_ / static_cast<double>(std::max<std::uint64_t>(total_weight(sum), 1));
  for (std::size_t i = 0; i < base.size(); ++i) {
    model[i] = static_cast<float>(static_cast<double>(base[i]) +
                                  step * static_cast<double>(value_at(sum, i)));
  }
}

}  // namespace starling::actors
