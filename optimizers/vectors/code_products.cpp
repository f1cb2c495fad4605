#include "optimizers/vectors/code_products.hpp"

#include "messages/instruction_sets.hpp"

#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "optimizers/vectors/code_products.cpp"
#include "hwy/foreach_target.h"  // compiles the rest of this file once per instruction set

#include "hwy/highway.h"

HWY_BEFORE_NAMESPACE();
namespace starling::optimizers {
namespace HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;

float multiply_floats(const float* a, const float* b, std::size_t size) {
  const hn::ScalableTag<float> d;
  const std::size_t lanes = hn::Lanes(d);
  auto even = hn::Zero(d);
  auto odd = hn::Zero(d);
  std::size_t i = 0;
  for (; i + 2 * lanes <= size; i += 2 * lanes) {
    even = hn::MulAdd(hn::LoadU(d, a + i), hn::LoadU(d, b + i), even);
    odd = hn::MulAdd(hn::LoadU(d, a + i + lanes), hn::LoadU(d, b + i + lanes), odd);
  }
  float sum = hn::GetLane(hn::SumOfLanes(d, hn::Add(even, odd)));
  for (; i < size; ++i) sum += a[i] * b[i];
  return sum;
}

using word_tag = hn::CappedTag<std::int16_t, code_block>;

/// Returns the sum of query[i] times number i of a code, of which `load(i)` gives a vector.
template <class Load>
HWY_INLINE std::int32_t sum_products(const std::int16_t* query, std::size_t size, Load load) {
#if HWY_TARGET == HWY_SCALAR
  const hn::ScalableTag<std::int32_t> wide;
#else
  const hn::Repartition<std::int32_t, word_tag> wide;
#endif
  const word_tag d;
  auto first = hn::Zero(wide);
  auto second = hn::Zero(wide);
  for (std::size_t i = 0; i < size; i += hn::Lanes(d)) {
    first = hn::ReorderWidenMulAccumulate(wide, hn::LoadU(d, query + i), load(i), first, second);
  }
  return hn::GetLane(hn::SumOfLanes(wide, hn::Add(first, second)));
}

std::int32_t multiply_words(const std::int16_t* query, const std::int16_t* code, std::size_t size) {
  return sum_products(query, size,
                      [&](std::size_t i) HWY_ATTR { return hn::LoadU(word_tag(), code + i); });
}

std::int32_t multiply_packed(const std::int16_t* query, const std::uint8_t* code, std::size_t bytes,
                             unsigned bits) {
  const word_tag d;
  const auto load = [&](std::size_t i) HWY_ATTR {
    return hn::PromoteTo(d, hn::LoadU(hn::Rebind<std::uint8_t, word_tag>(), code + i));
  };
  if (bits == 8) return sum_products(query, bytes, load);
  const auto mask = hn::Set(d, static_cast<std::int16_t>((1U << bits) - 1));
  std::int32_t sum = 0;
  for (unsigned shift = 0; shift < 8; shift += bits, query += bytes) {
    sum += sum_products(query, bytes, [&](std::size_t i) HWY_ATTR {
      return hn::And(hn::ShiftRightSame(load(i), static_cast<int>(shift)), mask);
    });
  }
  return sum;
}

}  // namespace HWY_NAMESPACE
}  // namespace starling::optimizers
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace starling::optimizers {

HWY_EXPORT(multiply_floats);
HWY_EXPORT(multiply_words);
HWY_EXPORT(multiply_packed);

float float_product(const float* a, const float* b, std::size_t size) {
  return HWY_DYNAMIC_DISPATCH(multiply_floats)(a, b, size);
}

std::int32_t word_product(const std::int16_t* query, const std::int16_t* code, std::size_t size) {
  return HWY_DYNAMIC_DISPATCH(multiply_words)(query, code, size);
}

std::int32_t packed_product(const std::int16_t* query, const std::uint8_t* code, std::size_t bytes,
                            unsigned bits) {
  return HWY_DYNAMIC_DISPATCH(multiply_packed)(query, code, bytes, bits);
}

}  // namespace starling::optimizers
#endif
