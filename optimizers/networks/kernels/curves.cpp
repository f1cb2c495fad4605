#include "optimizers/networks/kernels/curves.hpp"

#include <algorithm>
#include <cmath>

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/networks/kernels/curves.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/cache_control.h"
#include "hwy/contrib/math/math-inl.h"
#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers::kernels {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

/// Calls part(tag, at) until all are covered, one by one in the end.
template <class Part>
HWY_INLINE void over(std::size_t size, const Part& part) {
  const hn::ScalableTag<float> wide;
  const hn::CappedTag<float, 1> one;
  std::size_t at = 0;
  for (; at + hn::Lanes(wide) <= size; at += hn::Lanes(wide)) part(wide, at);
  for (; at < size; ++at) part(one, at);
}

/// The sum of value(tag, at) over all.
template <class Value>
HWY_INLINE float sum_over(std::size_t size, const Value& value) {
  const hn::ScalableTag<float> wide;
  auto sums = hn::Zero(wide);
  float rest = 0;
  const hn::CappedTag<float, 1> one;
  std::size_t at = 0;
  for (; at + hn::Lanes(wide) <= size; at += hn::Lanes(wide)) {
    sums = hn::Add(sums, value(wide, at));
  }
  for (; at < size; ++at) rest += hn::GetLane(value(one, at));
  return hn::GetLane(hn::SumOfLanes(wide, sums)) + rest;
}

/// x P(x²) / Q(x²), a minimax fit on [-9, 9], which is cheaper than an exponential.
void make_tanh(const float* x, std::size_t size, float* y) {
  over(size, [=](auto d, std::size_t at) {
    const auto in = hn::Clamp(hn::LoadU(d, x + at), hn::Set(d, -9), hn::Set(d, 9));
    const auto square = hn::Mul(in, in);
    auto p = hn::MulAdd(square, hn::Set(d, 1.33380776e-8F), hn::Set(d, 2.05961084e-5F));
    p = hn::MulAdd(square, p, hn::Set(d, 0.00349476023F));
    p = hn::MulAdd(square, p, hn::Set(d, 0.133803192F));
    p = hn::MulAdd(square, p, hn::Set(d, 1));
    auto q = hn::MulAdd(square, hn::Set(d, 7.76946951e-7F), hn::Set(d, 0.000328430735F));
    q = hn::MulAdd(square, q, hn::Set(d, 0.0258737994F));
    q = hn::MulAdd(square, q, hn::Set(d, 0.467136367F));
    q = hn::MulAdd(square, q, hn::Set(d, 1));
    hn::StoreU(hn::Div(hn::Mul(in, p), q), d, y + at);
  });
}

void differentiate_tanh(const float* y, const float* deltas, std::size_t size, float* to) {
  over(size, [=](auto d, std::size_t at) {
    const auto out = hn::LoadU(d, y + at);
    hn::StoreU(hn::Mul(hn::LoadU(d, deltas + at), hn::NegMulAdd(out, out, hn::Set(d, 1))), d,
               to + at);
  });
}

float add_squares(const float* x, std::size_t size) {
  return sum_over(size, [=](auto d, std::size_t at) {
    const auto in = hn::LoadU(d, x + at);
    return hn::Mul(in, in);
  });
}

constexpr float gelu_root = 0.7978845608F;  // √(2/π)
constexpr float gelu_cubic = 0.044715F;

/// Calls part(tag, at, t) with t = tanh(√(2/π) (x + 0.044715 x³)). It takes three passes over a few
/// numbers at a time: in one, the chain of dependent operations would be too long to overlap.
template <class Part>
HWY_INLINE void over_bends(const float* x, std::size_t size, const Part& part) {
  constexpr std::size_t block = 256;
  HWY_ALIGN float powers[block];
  for (std::size_t first = 0; first < size; first += block) {
    const std::size_t count = std::min(block, size - first);
    over(count, [&](auto d, std::size_t at) {
      const auto in = hn::LoadU(d, x + first + at);
      const auto inner =
          hn::Mul(hn::Mul(in, hn::Set(d, gelu_root)),
                  hn::MulAdd(hn::Mul(in, in), hn::Set(d, gelu_cubic), hn::Set(d, 1)));
      // Beyond ±10 it is ±1.
      hn::StoreU(hn::Clamp(hn::Add(inner, inner), hn::Set(d, -20), hn::Set(d, 20)), d, powers + at);
    });
    over(count, [&](auto d, std::size_t at) {
      if (first + block + at < size) hwy::Prefetch(x + first + block + at);
      hn::StoreU(hn::Exp(d, hn::LoadU(d, powers + at)), d, powers + at);
    });
    over(count, [&](auto d, std::size_t at) {
      const auto above = hn::Add(hn::LoadU(d, powers + at), hn::Set(d, 1));
      part(d, first + at, hn::Sub(hn::Set(d, 1), hn::Div(hn::Set(d, 2), above)));
    });
  }
}

void make_gelu(const float* x, std::size_t size, float* y) {
  over_bends(x, size, [=](auto d, std::size_t at, auto t) {
    const auto half = hn::Mul(hn::LoadU(d, x + at), hn::Set(d, 0.5F));
    hn::StoreU(hn::MulAdd(half, t, half), d, y + at);
  });
}

void unmake_gelu(const float* x, const float* deltas, std::size_t size, float* to) {
  over_bends(x, size, [=](auto d, std::size_t at, auto t) {
    const auto in = hn::LoadU(d, x + at);
    const auto slope =
        hn::Mul(hn::Set(d, gelu_root),
                hn::MulAdd(hn::Mul(in, in), hn::Set(d, 3 * gelu_cubic), hn::Set(d, 1)));
    const auto half = hn::Set(d, 0.5F);
    const auto flat = hn::MulAdd(half, t, half);
    const auto steep =
        hn::Mul(hn::Mul(hn::Mul(half, in), slope), hn::NegMulAdd(t, t, hn::Set(d, 1)));
    hn::StoreU(hn::Mul(hn::LoadU(d, deltas + at), hn::Add(flat, steep)), d, to + at);
  });
}

/// 1 / (1 + exp(-x)); beyond ±80 as there.
template <class D, class V>
HWY_INLINE V sigmoid(D d, V x) {
  const auto power = hn::Exp(d, hn::Clamp(hn::Neg(x), hn::Set(d, -80), hn::Set(d, 80)));
  return hn::Div(hn::Set(d, 1), hn::Add(hn::Set(d, 1), power));
}

void make_silu(const float* x, std::size_t size, float* y) {
  over(size, [&](auto d, std::size_t at) {
    const auto in = hn::LoadU(d, x + at);
    hn::StoreU(hn::Mul(in, sigmoid(d, in)), d, y + at);
  });
}

void unmake_silu(const float* x, const float* deltas, std::size_t size, float* to) {
  over(size, [&](auto d, std::size_t at) {
    const auto in = hn::LoadU(d, x + at);
    const auto s = sigmoid(d, in);
    const auto slope = hn::Mul(s, hn::MulAdd(in, hn::Sub(hn::Set(d, 1), s), hn::Set(d, 1)));
    hn::StoreU(hn::Mul(hn::LoadU(d, deltas + at), slope), d, to + at);
  });
}

HWY_INLINE float largest_of(const float* x, std::size_t size) {
  const hn::ScalableTag<float> d;
  if (size < hn::Lanes(d)) return *std::max_element(x, x + size);
  auto most = hn::LoadU(d, x + size - hn::Lanes(d));
  for (std::size_t at = 0; at + hn::Lanes(d) < size; at += hn::Lanes(d)) {
    most = hn::Max(most, hn::LoadU(d, x + at));
  }
  return hn::GetLane(hn::MaxOfLanes(d, most));
}

/// `size`, rounded up where a row of `side` has room: a vector is cheaper than its numbers singly.
HWY_INLINE std::size_t whole_vectors(std::size_t size, std::size_t side) {
  const std::size_t lanes = hn::Lanes(hn::ScalableTag<float>());
  return std::min(side, (size + lanes - 1) / lanes * lanes);
}

void soften(float* rows, std::size_t side, float scale) {
  for (std::size_t i = 0; i < side; ++i, rows += side) {
    const std::size_t size = i + 1;
    const float most = largest_of(rows, size);
    over(whole_vectors(size, side), [&](auto d, std::size_t at) {
      const auto below =
          hn::Mul(hn::Sub(hn::LoadU(d, rows + at), hn::Set(d, most)), hn::Set(d, scale));
      hn::StoreU(hn::Exp(d, below), d, rows + at);
    });
    const float sum =
        sum_over(size, [&](auto d, std::size_t at) { return hn::LoadU(d, rows + at); });
    const float share = 1 / sum;
    over(whole_vectors(size, side), [&](auto d, std::size_t at) {
      hn::StoreU(hn::Mul(hn::LoadU(d, rows + at), hn::Set(d, share)), d, rows + at);
    });
    std::fill(rows + size, rows + side, 0.0F);
  }
}

void unsoften(const float* rows, std::size_t side, float scale, float* deltas) {
  for (std::size_t i = 0; i < side; ++i, rows += side, deltas += side) {
    const float mean = sum_over(i + 1, [&](auto d, std::size_t at) {
      return hn::Mul(hn::LoadU(d, rows + at), hn::LoadU(d, deltas + at));
    });
    over(whole_vectors(i + 1, side), [&](auto d, std::size_t at) {
      const auto away = hn::Sub(hn::LoadU(d, deltas + at), hn::Set(d, mean));
      const auto share = hn::Mul(hn::LoadU(d, rows + at), hn::Set(d, scale));
      hn::StoreU(hn::Mul(away, share), d, deltas + at);
    });
    std::fill(deltas + i + 1, deltas + side, 0.0F);
  }
}

void normalise(const float* x, std::size_t rows, std::size_t columns, const float* scale,
               const float* shift, float* kept, float* y) {
  constexpr float epsilon = 1e-5F;
  const auto count = static_cast<float>(columns);
  for (std::size_t i = 0; i < rows; ++i, x += columns, y += columns, kept += 2) {
    const float mean =
        sum_over(columns, [&](auto d, std::size_t at) { return hn::LoadU(d, x + at); }) / count;
    const float spread = sum_over(columns, [&](auto d, std::size_t at) {
      const auto away = hn::Sub(hn::LoadU(d, x + at), hn::Set(d, mean));
      return hn::Mul(away, away);
    });
    kept[0] = mean;
    kept[1] = 1 / std::sqrt(spread / count + epsilon);
    over(columns, [&](auto d, std::size_t at) {
      const auto z = hn::Mul(hn::Sub(hn::LoadU(d, x + at), hn::Set(d, mean)), hn::Set(d, kept[1]));
      hn::StoreU(hn::MulAdd(z, hn::LoadU(d, scale + at), hn::LoadU(d, shift + at)), d, y + at);
    });
  }
}

/// With z the normalised input and e the delta times the scale, over a row:
/// dx = factor (e - mean(e) - z mean(e z)).
void unnormalise(const float* x, std::size_t rows, std::size_t columns, const float* scale,
                 const float* kept, const float* deltas, float* gradient, float* to) {
  const auto count = static_cast<float>(columns);
  for (std::size_t i = 0; i < rows; ++i, x += columns, deltas += columns, kept += 2) {
    const auto z = [&](auto d, std::size_t at) {
      return hn::Mul(hn::Sub(hn::LoadU(d, x + at), hn::Set(d, kept[0])), hn::Set(d, kept[1]));
    };
    const auto e = [&](auto d, std::size_t at) {
      return hn::Mul(hn::LoadU(d, deltas + at), hn::LoadU(d, scale + at));
    };
    over(columns, [&](auto d, std::size_t at) {
      const auto delta = hn::LoadU(d, deltas + at);
      float* const shifts = gradient + columns;
      hn::StoreU(hn::MulAdd(delta, z(d, at), hn::LoadU(d, gradient + at)), d, gradient + at);
      hn::StoreU(hn::Add(delta, hn::LoadU(d, shifts + at)), d, shifts + at);
    });
    if (to == nullptr) continue;
    const float mean = sum_over(columns, e) / count;
    const float product =
        sum_over(columns, [&](auto d, std::size_t at) { return hn::Mul(e(d, at), z(d, at)); }) /
        count;
    over(columns, [&](auto d, std::size_t at) {
      const auto rest = hn::Sub(e(d, at), hn::Set(d, mean));
      const auto own = hn::NegMulAdd(z(d, at), hn::Set(d, product), rest);
      hn::StoreU(hn::Mul(own, hn::Set(d, kept[1])), d, to + at);
    });
    to += columns;
  }
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers::kernels
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers::kernels {

HWY_EXPORT(make_gelu);
HWY_EXPORT(unmake_gelu);
HWY_EXPORT(make_silu);
HWY_EXPORT(unmake_silu);
HWY_EXPORT(make_tanh);
HWY_EXPORT(differentiate_tanh);
HWY_EXPORT(add_squares);
HWY_EXPORT(soften);
HWY_EXPORT(unsoften);
HWY_EXPORT(normalise);
HWY_EXPORT(unnormalise);

void gelu(const float* x, std::size_t size, float* y) {
  HWY_DYNAMIC_DISPATCH(make_gelu)(x, size, y);
}
void gelu_back(const float* x, const float* deltas, std::size_t size, float* to) {
  HWY_DYNAMIC_DISPATCH(unmake_gelu)(x, deltas, size, to);
}
void silu(const float* x, std::size_t size, float* y) {
  HWY_DYNAMIC_DISPATCH(make_silu)(x, size, y);
}
void silu_back(const float* x, const float* deltas, std::size_t size, float* to) {
  HWY_DYNAMIC_DISPATCH(unmake_silu)(x, deltas, size, to);
}
void tanh_forward(const float* x, std::size_t size, float* y) {
  HWY_DYNAMIC_DISPATCH(make_tanh)(x, size, y);
}
void tanh_backward(const float* y, const float* deltas, std::size_t size, float* to) {
  HWY_DYNAMIC_DISPATCH(differentiate_tanh)(y, deltas, size, to);
}
float sum_of_squares(const float* x, std::size_t size) {
  return HWY_DYNAMIC_DISPATCH(add_squares)(x, size);
}
void causal_softmax(float* rows, std::size_t side, float scale) {
  HWY_DYNAMIC_DISPATCH(soften)(rows, side, scale);
}
void causal_softmax_back(const float* rows, std::size_t side, float scale, float* deltas) {
  HWY_DYNAMIC_DISPATCH(unsoften)(rows, side, scale, deltas);
}
void normalise_rows(const float* x, std::size_t rows, std::size_t columns, const float* scale,
                    const float* shift, float* kept, float* y) {
  HWY_DYNAMIC_DISPATCH(normalise)(x, rows, columns, scale, shift, kept, y);
}
void normalise_rows_back(const float* x, std::size_t rows, std::size_t columns, const float* scale,
                         const float* kept, const float* deltas, float* gradient, float* to) {
  HWY_DYNAMIC_DISPATCH(unnormalise)(x, rows, columns, scale, kept, deltas, gradient, to);
}

}  // namespace starling::optimizers::kernels
#endif
