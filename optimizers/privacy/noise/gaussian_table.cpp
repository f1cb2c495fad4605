#include "optimizers/privacy/noise/gaussian_table.hpp"

#include <algorithm>

namespace starling::optimizers {
namespace {

constexpr std::size_t fixed_limbs = std::tuple_size_v<long_fixed>;

void add_fixed(long_fixed& to, long_fixed more) {
  std::uint64_t carry = 0;
  for (std::size_t i = fixed_limbs; i-- > 0;) {
    carry += std::uint64_t{to[i]} + more[i];
    to[i] = static_cast<std::uint32_t>(carry);
    carry >>= 32U;
  }
}

void subtract_fixed(long_fixed& from, const long_fixed& less) {
  std::uint64_t borrow = 0;
  for (std::size_t i = fixed_limbs; i-- > 0;) {
    const std::uint64_t difference = std::uint64_t{from[i]} - less[i] - borrow;
    from[i] = static_cast<std::uint32_t>(difference);
    borrow = difference >> 63U;
  }
}

void divide_fixed(long_fixed& number, std::uint32_t divisor) {
  std::uint64_t rest = 0;
  for (auto& limb : number) {
    rest = rest << 32U | limb;
    limb = static_cast<std::uint32_t>(rest / divisor);
    rest %= divisor;
  }
}

/// Rounds down. The product must be below 2^32.
long_fixed multiply_fixed(const long_fixed& a, const long_fixed& b) {
  std::array<std::uint32_t, 2 * fixed_limbs> full{};  // Limb k + 1 has the weight of a's limb k.
  for (std::size_t i = fixed_limbs; i-- > 0;) {
    std::uint64_t carry = 0;
    for (std::size_t j = fixed_limbs; j-- > 0;) {
      carry += std::uint64_t{a[i]} * b[j] + full[i + j + 1];
      full[i + j + 1] = static_cast<std::uint32_t>(carry);
      carry >>= 32U;
    }
    full[i] = static_cast<std::uint32_t>(carry);
  }
  long_fixed product{};
  std::copy_n(full.begin() + 1, fixed_limbs, product.begin());
  return product;
}

/// Returns 2^32 / `divisor` by long division, for a divisor above 1.
long_fixed word_range_over(const long_fixed& divisor) {
  long_fixed quotient{};
  long_fixed rest{1};
  for (std::size_t bit = 0; bit < 32 * fixed_limbs; ++bit) {
    add_fixed(rest, rest);
    if (rest < divisor) continue;
    subtract_fixed(rest, divisor);
    quotient[bit / 32] |= 1U << (31 - bit % 32);
  }
  return quotient;
}

/// Returns exp(-1 / n) from its Taylor series.
long_fixed exp_of_minus_inverse(std::uint32_t n) {
  long_fixed sum{1};
  long_fixed term{1};
  for (std::uint32_t k = 1; term != long_fixed{}; ++k) {
    divide_fixed(term, n * k);
    if (k % 2 == 1) {
      subtract_fixed(sum, term);
    } else {
      add_fixed(sum, term);
    }
  }
  return sum;
}

/// Returns 2^32 times the probability of each integer from 0 to `magnitude_max`.
std::vector<long_fixed> scaled_gaussian_masses() {
  // exp(-(x + 1)² / 2σ²) = exp(-x² / 2σ²) r^(2x + 1), where r = exp(-1 / 2σ²).
  long_fixed ratio =
      exp_of_minus_inverse(2 * gaussian_table::deviation * gaussian_table::deviation);
  const long_fixed ratio_growth = multiply_fixed(ratio, ratio);
  std::vector<long_fixed> masses{long_fixed{1}};
  long_fixed total{1};
  while (masses.size() <= gaussian_table::magnitude_max) {
    masses.push_back(multiply_fixed(masses.back(), ratio));
    ratio = multiply_fixed(ratio, ratio_growth);
    add_fixed(total, masses.back());
    add_fixed(total, masses.back());
  }
  const long_fixed scale = word_range_over(total);
  for (auto& mass : masses) mass = multiply_fixed(mass, scale);
  return masses;
}

/// Vose's method in integers. `counts` add up to 2^32, so every column is filled exactly.
void fill_alias_columns(std::vector<std::uint32_t> counts, gaussian_table& table) {
  constexpr std::uint32_t capacity = 1U << (32 - gaussian_table::symbol_bits);
  std::vector<std::uint32_t> light;
  std::vector<std::uint32_t> heavy;
  for (std::uint32_t symbol = 0; symbol < gaussian_table::symbols; ++symbol) {
    table.columns[symbol] = symbol;  // A full column is its own alias.
    (counts[symbol] < capacity ? light : heavy).push_back(symbol);
  }
  while (!light.empty() && !heavy.empty()) {
    const std::uint32_t own = light.back();
    const std::uint32_t alias = heavy.back();
    light.pop_back();
    table.columns[own] = counts[own] << gaussian_table::symbol_bits | alias;
    counts[alias] -= capacity - counts[own];
    if (counts[alias] < capacity) {
      heavy.pop_back();
      light.push_back(alias);
    }
  }
}

gaussian_table build_gaussian_table() {
  gaussian_table table;
  std::vector<std::uint32_t> counts(gaussian_table::symbols);
  long_fixed cumulative{};
  std::uint32_t magnitude = 0;
  for (long_fixed mass : scaled_gaussian_masses()) {
    if (mass[0] != 0) {  // Only up to 5.6 standard deviations, which all have a symbol.
      counts[gaussian_table::zero + magnitude] = mass[0];
      counts[gaussian_table::zero - magnitude] = mass[0];
    }
    mass[0] = 0;
    add_fixed(cumulative, mass);
    if (magnitude > 0) add_fixed(cumulative, mass);
    table.remainders.push_back(cumulative);
    ++magnitude;
  }
  std::uint32_t left = 0;  // 2^32, modulo 2^32.
  for (const std::uint32_t count : counts) left -= count;
  counts[gaussian_table::escape] = left;
  fill_alias_columns(std::move(counts), table);
  return table;
}

}  // namespace

const gaussian_table& shared_gaussian_table() {
  static const gaussian_table table = build_gaussian_table();
  return table;
}

}  // namespace starling::optimizers
