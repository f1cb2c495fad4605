#include "optimizers/networks/kernels/sparse_rows.hpp"

#include <algorithm>
#include <numeric>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/networks/kernels/sparse_rows.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

/// Bit i is set if the i-th of at most 64 numbers is not zero.
HWY_INLINE std::uint64_t nonzero_bits(const float* x, std::size_t count) {
  const hn::ScalableTag<float> d;
  std::uint64_t bits = 0;
  std::size_t i = 0;
  for (; i + hn::Lanes(d) <= count; i += hn::Lanes(d)) {
    std::uint8_t bytes[8] = {};
    hn::StoreMaskBits(d, hn::Not(hn::Eq(hn::LoadU(d, x + i), hn::Zero(d))), bytes);
    bits |= (std::uint64_t{bytes[0]} | (std::uint64_t{bytes[1]} << 8U)) << i;
  }
  for (; i < count; ++i) bits |= static_cast<std::uint64_t>(x[i] != 0) << i;
  return bits;
}

void find_entries(const matrix& from, std::uint32_t* starts, sparse_rows::entry* entries) {
  constexpr std::size_t bits_at_once = 64;
  std::uint32_t count = 0;
  for (std::size_t i = 0; i < from.rows; ++i) {
    starts[i] = count;
    const float* const row = from.numbers + i * from.apart;
    for (std::size_t j = 0; j < from.columns; j += bits_at_once) {
      auto bits = nonzero_bits(row + j, std::min(bits_at_once, from.columns - j));
      for (; bits != 0; bits &= bits - 1) {
        const std::size_t column = j + hwy::Num0BitsBelowLS1Bit_Nonzero64(bits);
        entries[count++] = {static_cast<std::uint32_t>(column), row[column]};
      }
    }
  }
  starts[from.rows] = count;
}

/// Adds one row of the product to `y` from `at` on, while so many vectors fit. Returns where it
/// ends.
template <std::size_t Vectors, class D>
HWY_INLINE std::size_t add_runs(D d, std::span<const sparse_rows::entry> terms,
                                scattered_rows<const float> x, std::size_t at, std::size_t length,
                                float* y) {
  const std::size_t lanes = hn::Lanes(d);
  for (; at + Vectors * lanes <= length; at += Vectors * lanes) {
    hn::Vec<D> sums[Vectors];
#pragma GCC unroll 12
    for (std::size_t v = 0; v < Vectors; ++v) sums[v] = hn::LoadU(d, y + at + v * lanes);
    for (const auto& term : terms) {
      const auto factor = hn::Set(d, term.value);
      const float* const row = x.first[term.column] + x.offset + at;
#pragma GCC unroll 12
      for (std::size_t v = 0; v < Vectors; ++v) {
        sums[v] = hn::MulAdd(factor, hn::LoadU(d, row + v * lanes), sums[v]);
      }
    }
#pragma GCC unroll 12
    for (std::size_t v = 0; v < Vectors; ++v) hn::StoreU(sums[v], d, y + at + v * lanes);
  }
  return at;
}

void add_sparse_rows(const sparse_rows& a, scattered_rows<const float> x, std::size_t length,
                     scattered_rows<float> y) {
  const hn::ScalableTag<float> wide;
  for (std::size_t i = 0; i < y.first.size(); ++i) {
    const std::span terms(a.entries.data() + a.starts[i], a.starts[i + 1] - a.starts[i]);
    if (terms.empty()) continue;
    float* const to = y.first[i] + y.offset;
    std::size_t at = add_runs<12>(wide, terms, x, 0, length, to);
    at = add_runs<6>(wide, terms, x, at, length, to);
    at = add_runs<3>(wide, terms, x, at, length, to);
    at = add_runs<2>(wide, terms, x, at, length, to);
    at = add_runs<1>(wide, terms, x, at, length, to);
    at = add_runs<1>(hn::CappedTag<float, 4>(), terms, x, at, length, to);
    add_runs<1>(hn::CappedTag<float, 1>(), terms, x, at, length, to);
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(find_entries);
HWY_EXPORT(add_sparse_rows);

void compress(const matrix& from, sparse_rows& to) {
  to.starts.resize(from.rows + 1);
  to.entries.resize(std::max(to.entries.size(), from.rows * from.columns));
  HWY_DYNAMIC_DISPATCH(find_entries)(from, to.starts.data(), to.entries.data());
}

void transpose(const sparse_rows& from, std::size_t columns, sparse_rows& to) {
  const std::span all(from.entries.data(), from.starts.back());
  to.entries.resize(std::max(to.entries.size(), all.size()));
  // A counting sort. starts[c + 1] is first the start of column c, and advances to its end.
  to.starts.assign(columns + 2, 0);
  for (const auto& one : all) ++to.starts[one.column + 2];
  std::partial_sum(to.starts.begin(), to.starts.end(), to.starts.begin());
  for (std::uint32_t row = 0; row + 1 < from.starts.size(); ++row) {
    for (const auto& one : all.subspan(from.starts[row], from.starts[row + 1] - from.starts[row])) {
      to.entries[to.starts[one.column + 1]++] = {row, one.value};
    }
  }
  to.starts.pop_back();
}

void add_sparse_product(const sparse_rows& a, scattered_rows<const float> x, std::size_t length,
                        scattered_rows<float> y) {
  HWY_DYNAMIC_DISPATCH(add_sparse_rows)(a, x, length, y);
}

}  // namespace starling::optimizers::kernels
#endif
