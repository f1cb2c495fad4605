#include "aggregation/kernels/squared_distances.hpp"

#include <algorithm>
#include <vector>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "aggregation/kernels/squared_distances.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/aligned_allocator.h"
#include "hwy/cache_control.h"
#include "hwy/highway.h"

#ifndef STARLING_DISTANCE_TILES
#define STARLING_DISTANCE_TILES
namespace starling::aggregation::kernels {
constexpr std::size_t block_columns = distance_block_columns;
constexpr std::size_t tile_rows = 4;  // 4 × 2 pairs have their sums in registers
constexpr std::size_t tile_columns = 2;
template <class Number>
constexpr std::size_t columns_of = block_columns * sizeof(double) / sizeof(Number);
constexpr std::size_t columns_ahead = 512;  // fetched while a row streams by: rows are not in one
                                            // piece, as a processor's own foresight expects
}  // namespace starling::aggregation::kernels
#endif

HWY_BEFORE_NAMESPACE();
namespace starling::aggregation::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

constexpr std::size_t sums = 8;  // partial sums per pair, however wide a register is

using wide = hn::CappedTag<double, sums>;
using narrow = hn::Rebind<float, wide>;

/// The first `columns` of a block in double, then zeros up to its end.
void widen(const float* from, std::size_t columns, double* to) {
  const std::size_t whole = columns / sums * sums;
  for (std::size_t k = 0; k < whole; k += hn::Lanes(wide())) {
    if (k % 16 == 0) hwy::Prefetch(from + k + columns_ahead);
    hn::Store(hn::PromoteTo(wide(), hn::LoadU(narrow(), from + k)), wide(), to + k);
  }
  for (std::size_t k = whole; k < columns; ++k) to[k] = static_cast<double>(from[k]);
  std::fill(to + columns, to + block_columns, 0.0);
}

/// distances[i n + j] += |row i - row j|² for the `tile_rows` rows from `i` and the `tile_columns`
/// from `j` on, where j is the larger one and less than n.
template <class Number>
void add_tile(const Number* block, std::size_t n, std::size_t i, std::size_t j, double* distances) {
  constexpr std::size_t columns = columns_of<Number>;
  constexpr std::size_t lanes = sums * sizeof(double) / sizeof(Number);
  const hn::CappedTag<Number, lanes> d;
  HWY_ALIGN Number partial[tile_rows * tile_columns][lanes];
  const Number* a = block + i * columns;
  const Number* b = block + j * columns;
  for (std::size_t part = 0; part < lanes; part += hn::Lanes(d)) {
    hn::Vec<decltype(d)> sum[tile_rows * tile_columns];
    for (auto& s : sum) s = hn::Zero(d);
    for (std::size_t k = part; k < columns; k += lanes) {
      for (std::size_t q = 0; q < tile_columns; ++q) {
        const auto right = hn::Load(d, b + q * columns + k);
        for (std::size_t p = 0; p < tile_rows; ++p) {
          const auto apart = hn::Sub(hn::Load(d, a + p * columns + k), right);
          auto& s = sum[p * tile_columns + q];
          s = hn::Add(s, hn::Mul(apart, apart));
        }
      }
    }
    for (std::size_t s = 0; s < tile_rows * tile_columns; ++s) {
      hn::Store(sum[s], d, partial[s] + part);
    }
  }
  for (std::size_t p = 0; p < tile_rows; ++p) {
    for (std::size_t q = 0; q < tile_columns && j + q < n; ++q) {
      if (i + p >= j + q) continue;
      Number* parts = partial[p * tile_columns + q];
      constexpr std::size_t kept = lanes == sums ? sums : 4;
      for (std::size_t k = kept; k < lanes; ++k) parts[k % kept] += parts[k];
      double total = 0;
      for (std::size_t k = 0; k < kept; ++k) total += static_cast<double>(parts[k]);
      distances[(i + p) * n + j + q] += total;
    }
  }
}

void add_upper_triangle(const double* block, std::size_t n, double* distances) {
  for (std::size_t i = 0; i < n; i += tile_rows) {
    for (std::size_t j = i; j < n; j += tile_columns) add_tile(block, n, i, j, distances);
  }
}

void add_narrow_triangle(const float* block, std::size_t n, double* distances) {
  for (std::size_t i = 0; i < n; i += tile_rows) {
    for (std::size_t j = i; j < n; j += tile_columns) add_tile(block, n, i, j, distances);
  }
}

/// distances[i] += |rows[i] - point|² over columns begin … begin + size - 1, for `Rows` rows that
/// stream by side by side.
template <std::size_t Rows, bool FromOrigin>
void add_rows_to(const float* const* rows, const float* point, std::size_t begin, std::size_t size,
                 double* distances) {
  const wide d;
  const narrow f;
  constexpr std::size_t parts = sums / hn::MaxLanes(wide());
  hn::Vec<wide> sum[Rows][parts];
  for (auto& row : sum) {
    for (auto& s : row) s = hn::Zero(d);
  }
  const std::size_t end = begin + size;
  const std::size_t whole = begin + size / sums * sums;
  for (std::size_t k = begin; k < whole; k += sums) {
    for (std::size_t p = 0; p < parts; ++p) {
      const std::size_t at = k + p * hn::Lanes(d);
      const auto from = FromOrigin ? hn::Zero(d) : hn::PromoteTo(d, hn::LoadU(f, point + at));
      for (std::size_t i = 0; i < Rows; ++i) {
        auto apart = hn::PromoteTo(d, hn::LoadU(f, rows[i] + at));
        if (!FromOrigin) apart = hn::Sub(apart, from);
        sum[i][p] = hn::Add(sum[i][p], hn::Mul(apart, apart));
      }
    }
  }
  for (std::size_t i = 0; i < Rows; ++i) {
    HWY_ALIGN double partial[sums];
    for (std::size_t p = 0; p < parts; ++p) hn::Store(sum[i][p], d, partial + p * hn::Lanes(d));
    double total = 0;
    for (const double p : partial) total += p;
    for (std::size_t k = whole; k < end; ++k) {
      const double from = FromOrigin ? 0.0 : static_cast<double>(point[k]);
      const double apart = static_cast<double>(rows[i][k]) - from;
      total += apart * apart;
    }
    distances[i] += total;
  }
}

template <std::size_t Rows, bool FromOrigin>
void add_all_rows_to(const float* const* rows, std::size_t n, const float* point, std::size_t begin,
                     std::size_t size, double* distances) {
  std::size_t i = 0;
  for (; i + Rows <= n; i += Rows) {
    add_rows_to<Rows, FromOrigin>(rows + i, point, begin, size, distances + i);
  }
  if constexpr (Rows > 1) {
    add_all_rows_to<Rows / 2, FromOrigin>(rows + i, n - i, point, begin, size, distances + i);
  }
}

/// distances[i] += |rows[i] - point|² over these columns; a point of nullptr is the origin.
void add_distances_to(const float* const* rows, std::size_t n, const float* point,
                      std::size_t begin, std::size_t size, double* distances) {
  constexpr std::size_t at_once = hn::MaxLanes(wide());  // their sums fill eight registers
  if (point == nullptr) {
    add_all_rows_to<at_once, true>(rows, n, point, begin, size, distances);
  } else {
    add_all_rows_to<at_once, false>(rows, n, point, begin, size, distances);
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::aggregation::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::aggregation::kernels {

HWY_EXPORT(widen);
HWY_EXPORT(add_upper_triangle);
HWY_EXPORT(add_narrow_triangle);
HWY_EXPORT(add_distances_to);

namespace {

/// Parts of columns whose triangles are summed apart: an even number of half a chunk or more where
/// there are two, so that two threads end together; as many as keep the triangles within
/// `triangles_max` numbers, whatever the number of threads.
std::size_t triangles(std::size_t n, std::size_t size) {
  constexpr std::size_t most = 16;
  constexpr std::size_t triangles_max = std::size_t{1} << 21;
  const std::size_t chunks = (size + chunk_columns - 1) / chunk_columns;
  const std::size_t wanted = chunks == 1 ? 1 : std::min(most, 2 * chunks);
  return std::clamp<std::size_t>(triangles_max / (n * n), 1, wanted);
}

/// Adds the triangle of columns begin … end - 1.
void add_columns(const rows& all, std::size_t begin, std::size_t end, double* distances) {
  const std::size_t n = all.count();
  const std::size_t padded = (n + tile_rows - 1) / tile_rows * tile_rows;
  const auto block = hwy::AllocateAligned<double>(padded * block_columns);
  std::fill_n(block.get(), padded * block_columns, 0.0);
  std::vector<float> mixed(all.mixing.empty() ? 0 : n * block_columns);
  column_reader reader(all);
  for (; begin < end; begin += block_columns) {
    const std::size_t columns = std::min(block_columns, end - begin);
    if (!mixed.empty()) reader.load(begin, columns, mixed.data(), block_columns);
    for (std::size_t i = 0; i < n; ++i) {
      const float* row = mixed.empty() ? all.stored[i] + begin : mixed.data() + i * block_columns;
      HWY_DYNAMIC_DISPATCH(widen)(row, columns, block.get() + i * block_columns);
    }
    HWY_DYNAMIC_DISPATCH(add_upper_triangle)(block.get(), n, distances);
  }
}

void estimate_columns(const rows& all, std::size_t begin, std::size_t end, double* distances) {
  constexpr std::size_t width = columns_of<float>;
  const std::size_t size = (all.count() + tile_rows) * width;
  const auto block = hwy::AllocateAligned<float>(size);
  column_reader reader(all);
  for (std::size_t at = begin; at < end; at += width) {
    if (at == begin || end - at < width) std::fill_n(block.get(), size, 0.0F);
    reader.load(at, std::min(width, end - at), block.get(), width);
    HWY_DYNAMIC_DISPATCH(add_narrow_triangle)(block.get(), all.count(), distances);
  }
}

/// Adds what columns begin … begin + columns - 1 contribute to |row i - point|².
void add_columns_to(const rows& all, const float* point, std::size_t begin, std::size_t columns,
                    double* distances) {
  const std::size_t n = all.count();
  if (all.mixing.empty()) {
    HWY_DYNAMIC_DISPATCH(add_distances_to)
    (all.stored.data(), n, point, begin, columns, distances);
    return;
  }
  std::vector<float> mixed(n * block_columns);
  std::vector<const float*> rows(n);
  for (std::size_t i = 0; i < n; ++i) rows[i] = mixed.data() + i * block_columns;
  column_reader reader(all);
  for (const std::size_t end = begin + columns; begin < end; begin += block_columns) {
    const std::size_t size = std::min(block_columns, end - begin);
    reader.load(begin, size, mixed.data(), block_columns);
    HWY_DYNAMIC_DISPATCH(add_distances_to)
    (rows.data(), n, point == nullptr ? nullptr : point + begin, 0, size, distances);
  }
}

/// The sum of parts of `size` numbers each, in order.
std::vector<double> total(const std::vector<double>& parts, std::size_t size) {
  std::vector<double> sums(size);
  for (std::size_t i = 0; i < parts.size(); ++i) sums[i % size] += parts[i];
  return sums;
}

std::vector<double> distances_by(decltype(add_columns) add, const rows& all,
                                 const workers& threads) {
  const std::size_t n = all.count();
  if (n == 0 || all.size == 0) return std::vector<double>(n * n);
  const std::size_t parts = triangles(n, all.size);
  const std::size_t blocks = (all.size + block_columns - 1) / block_columns;
  std::vector<double> triangle(parts * n * n);
  threads.each(parts, [&](std::size_t part) {
    const std::size_t begin = part * blocks / parts * block_columns;
    const std::size_t end = std::min((part + 1) * blocks / parts * block_columns, all.size);
    add(all, begin, end, triangle.data() + part * n * n);
  });
  std::vector<double> distances = total(triangle, n * n);
  for (std::size_t i = 0; i < n; ++i) {
    for (std::size_t j = 0; j < i; ++j) distances[i * n + j] = distances[j * n + i];
  }
  return distances;
}

}  // namespace

std::vector<double> squared_distances(const rows& all, const workers& threads) {
  return distances_by(add_columns, all, threads);
}

std::vector<double> estimated_squared_distances(const rows& all, const workers& threads) {
  return distances_by(estimate_columns, all, threads);
}

std::vector<double> squared_distances_to(const rows& all, std::span<const float> point,
                                         const workers& threads) {
  chunked_distances distances(all);
  each_chunk(threads, all.size,
             [&](std::size_t begin, std::size_t columns) { distances.add(point, begin, columns); });
  return distances.total();
}

sum_order order_of_pairs(const rows& all, messages::precision of) {
  const std::size_t width =
      of == messages::precision::float32 ? columns_of<float> : columns_of<double>;
  const std::size_t parts = triangles(all.count(), all.size);
  const auto blocks = equal_parts(parts, (all.size + block_columns - 1) / block_columns);
  sum_order order{{0}, {0}, {0, parts}};
  for (std::size_t part = 0; part < parts; ++part) {
    const std::size_t end = std::min(blocks[part + 1] * block_columns, all.size);
    while (order[0].back() < end) order[0].push_back(std::min(order[0].back() + width, end));
    order[1].push_back(order[0].size() - 1);
  }
  return order;
}

sum_order order_to_point(const rows& all) {
  const std::size_t chunks = (all.size + chunk_columns - 1) / chunk_columns;
  if (all.mixing.empty()) return {runs_of(chunk_columns, all.size), {0, chunks}};
  const std::size_t blocks = (all.size + block_columns - 1) / block_columns;
  return {runs_of(block_columns, all.size),
          runs_of(chunk_columns / block_columns, blocks),
          {0, chunks}};
}

chunked_distances::chunked_distances(const rows& all)
    : all_(all), parts_((all.size + chunk_columns - 1) / chunk_columns * all.count()) {}

void chunked_distances::add(std::span<const float> point, std::size_t begin, std::size_t columns) {
  add_columns_to(all_, point.empty() ? nullptr : point.data(), begin, columns,
                 parts_.data() + begin / chunk_columns * all_.count());
}

std::vector<double> chunked_distances::total() const {
  return kernels::total(parts_, all_.count());
}

}  // namespace starling::aggregation::kernels
#endif
