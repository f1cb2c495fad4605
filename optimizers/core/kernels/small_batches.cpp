#include "optimizers/core/kernels/small_batches.hpp"

#include <algorithm>
#include <cstdint>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/core/kernels/small_batches.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/cache_control.h"
#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

using floats = hn::ScalableTag<float>;
constexpr std::size_t lanes = hn::MaxLanes(floats());

/// Examples × Outputs dot products, whose sums stay in registers.
template <std::size_t Examples, std::size_t Outputs>
HWY_NOINLINE void dot_tile(const dense_shape& s, const float* x, const float* w, float* y) {
  const floats d;
  const std::size_t n = s.inputs, whole = n / lanes * lanes;
  hn::Vec<floats> sums[Examples][Outputs];
  for (auto& row : sums) {
    for (auto& sum : row) sum = hn::Zero(d);
  }
  for (std::size_t k = 0; k < whole; k += lanes) {
    hn::Vec<floats> inputs[Examples];
    for (std::size_t i = 0; i < Examples; ++i) inputs[i] = hn::LoadU(d, x + i * n + k);
    for (std::size_t j = 0; j < Outputs; ++j) {
      const auto weights = hn::LoadU(d, w + j * n + k);
      for (std::size_t i = 0; i < Examples; ++i) {
        sums[i][j] = hn::MulAdd(inputs[i], weights, sums[i][j]);
      }
    }
  }
#pragma GCC unroll 4
  for (std::size_t i = 0; i < Examples; ++i) {
#pragma GCC unroll 4
    for (std::size_t j = 0; j < Outputs; ++j) {
      y[i * s.outputs + j] += hn::GetLane(hn::SumOfLanes(d, sums[i][j]));
    }
  }
}

template <std::size_t Outputs>
void dot_columns(const dense_shape& s, const float* x, const float* w, float* y) {
  for (std::size_t i = 0; i < s.examples;) {
    const std::size_t left = s.examples - i;
    const std::size_t rows = left == 4 ? 2 : std::min<std::size_t>(left, 3);
    const auto tile = rows == 3   ? dot_tile<3, Outputs>
                      : rows == 2 ? dot_tile<2, Outputs>
                                  : dot_tile<1, Outputs>;
    tile(s, x + i * s.inputs, w, y + i * s.outputs);
    i += rows;
  }
}

void small_outputs(const dense_shape& s, const float* x, const float* w, float* y) {
  std::size_t j = 0;
  for (; j + 4 <= s.outputs; j += 4) dot_columns<4>(s, x, w + j * s.inputs, y + j);
  for (; j < s.outputs; ++j) dot_columns<1>(s, x, w + j * s.inputs, y + j);
  for (std::size_t k = s.inputs / lanes * lanes; k < s.inputs; ++k) {
    for (std::size_t i = 0; i < s.examples; ++i) {
      for (j = 0; j < s.outputs; ++j)
        y[i * s.outputs + j] += x[i * s.inputs + k] * w[j * s.inputs + k];
    }
  }
}

/// Of some outputs, each one's examples whose delta is not 0.
struct sparse_deltas {
  static constexpr std::size_t outputs_max = 128;
  struct term {
    float factor;
    std::uint32_t example;
  };
  std::size_t outputs;
  std::uint32_t ends[outputs_max];
  term terms[outputs_max * small_batch_max];
};

/// Strips of `Vectors` from `column` on, each of which stays in the first cache while all outputs
/// pass. Returns the first column that is left.
template <std::size_t Vectors, class D>
HWY_NOINLINE std::size_t add_strips(const dense_shape& s, const sparse_deltas& deltas,
                                    std::size_t column, const float* x, const float* from,
                                    float* to) {
  const D d;
  constexpr std::size_t each = hn::MaxLanes(D()), width = Vectors * each;
  HWY_ALIGN float strip[small_batch_max * width];
  const std::size_t n = s.inputs;
  for (; column + width <= n; column += width) {
    for (std::size_t i = 0; i < s.examples; ++i) {
      for (std::size_t v = 0; v < width; v += each) {
        hn::Store(hn::LoadU(d, x + i * n + column + v), d, strip + i * width + v);
      }
    }
    std::size_t t = 0;
    for (std::size_t j = 0, at = column; j < deltas.outputs; ++j, at += n) {
      const std::size_t ahead = j + 2 < deltas.outputs ? at + 2 * n : at;
      for (std::size_t v = 0; v < width; v += 16) {
        hwy::Prefetch(to + ahead + v);
        if (from != nullptr) hwy::Prefetch(from + ahead + v);
      }
      hn::Vec<D> sums[Vectors];
      for (auto& sum : sums) sum = hn::Zero(d);
      for (const std::size_t end = deltas.ends[j]; t < end; ++t) {
        const auto factor = hn::Set(d, deltas.terms[t].factor);
        const float* const row = strip + deltas.terms[t].example * width;
        for (std::size_t v = 0; v < Vectors; ++v) {
          sums[v] = hn::MulAdd(factor, hn::Load(d, row + v * each), sums[v]);
        }
      }
#pragma GCC unroll 16
      for (std::size_t v = 0; v < Vectors; ++v) {
        const auto before = from == nullptr ? hn::Zero(d) : hn::LoadU(d, from + at + v * each);
        hn::StoreU(hn::Add(before, sums[v]), d, to + at + v * each);
      }
    }
  }
  return column;
}

void small_gradient(const dense_shape& s, float scale, const float* d, const float* x,
                    const float* from, float* to) {
  sparse_deltas deltas;
  for (std::size_t first = 0; first < s.outputs; first += sparse_deltas::outputs_max) {
    deltas.outputs = std::min(sparse_deltas::outputs_max, s.outputs - first);
    std::uint32_t count = 0;
    for (std::size_t j = 0; j < deltas.outputs; ++j) {
      for (std::uint32_t i = 0; i < s.examples; ++i) {
        const float delta = d[i * s.outputs + first + j];
        deltas.terms[count] = {scale * delta, i};
        count += static_cast<std::uint32_t>(delta != 0);
      }
      deltas.ends[j] = count;
    }
    const float* const before = from == nullptr ? nullptr : from + first * s.inputs;
    float* const after = to + first * s.inputs;
    std::size_t column = add_strips<14, floats>(s, deltas, 0, x, before, after);
    column = add_strips<4, floats>(s, deltas, column, x, before, after);
    column = add_strips<1, floats>(s, deltas, column, x, before, after);
    add_strips<1, hn::CappedTag<float, 1>>(s, deltas, column, x, before, after);
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(small_outputs);
HWY_EXPORT(small_gradient);

void add_small_outputs(const dense_shape& shape, const float* x, const float* w, float* y) {
  HWY_DYNAMIC_DISPATCH(small_outputs)(shape, x, w, y);
}

void add_small_gradient(const dense_shape& shape, float scale, const float* d, const float* x,
                        const float* from, float* to) {
  HWY_DYNAMIC_DISPATCH(small_gradient)(shape, scale, d, x, from, to);
}

}  // namespace starling::optimizers::kernels
#endif
