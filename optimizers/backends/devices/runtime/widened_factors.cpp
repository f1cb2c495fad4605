#include "optimizers/backends/devices/runtime/widened_factors.hpp"

#include <algorithm>

#include "optimizers/backends/devices/runtime/launch_checks.hpp"

namespace starling::optimizers::devices {

namespace {

std::uint64_t elements_of(stored_shape shape) {
  return std::uint64_t{shape.rows} * shape.columns;
}

/// Returns the launch that copies `factor` to `to`, and points it there.
launch widen_factor(product_factor& factor, stored_shape shape, address to) {
  constexpr std::uint32_t threads = 256;
  const auto count = elements_of(shape);
  launch copy{.kernel = {.file = "widen_bfloat16.cl",
                         .entry = "widen_bfloat16",
                         .threads = {threads, 1, 1}},
              .blocks = {static_cast<std::uint32_t>((count + threads - 1) / threads), 1, 1},
              .arguments = {factor.first, factor.stride, shape.columns, count, to}};
  factor.first = to;
  factor.stride = shape.columns;
  return copy;
}

}  // namespace

std::uint64_t widened_bytes(std::span<const launch> launches) {
  std::uint64_t most = 0;
  for (const auto& one : launches) {
    if (!one.product || one.product->format != factor_format::bfloat16) continue;
    most =
        std::max(most, elements_of(stored_a(*one.product)) + elements_of(stored_b(*one.product)));
  }
  return most * sizeof(float);
}

std::vector<launch> with_widened_factors(std::span<const launch> launches, address scratch) {
  std::vector<launch> all;
  for (auto one : launches) {
    if (auto& product = one.product; product && product->format == factor_format::bfloat16) {
      const auto second = scratch + (elements_of(stored_a(*product)) * sizeof(float));
      all.push_back(widen_factor(product->a, stored_a(*product), scratch));
      all.push_back(widen_factor(product->b, stored_b(*product), second));
      product->format = factor_format::float32;
    }
    all.push_back(std::move(one));
  }
  return all;
}

}  // namespace starling::optimizers::devices
