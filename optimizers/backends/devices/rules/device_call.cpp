#include "optimizers/backends/devices/rules/device_call.hpp"

#include <format>
#include <limits>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/runtime/device_tensor.hpp"

namespace starling::optimizers::devices {

void device_call::require_doubles(std::string_view purpose) const {
  if (facts().has_doubles) return;
  throw device_error(device_error::kind::unavailable,
                     std::format("{} has no doubles, which aggregation needs for {}\n"
                                 "hint: mean, median and trimmed_mean need none",
                                 facts().name, purpose));
}

address device_call::input(const messages::tensor& values) {
  if (values.empty() || is_on(*on_, values)) return address_of(values);
  return address_of(uploaded_.emplace_back(uploaded(*on_, values)));
}

address device_call::inputs(std::span<const messages::tensor> rows) {
  STARLING_ASSERT(!rows.empty() && !rows.front().empty(), "a device is given no values");
  std::vector<address> all;
  all.reserve(rows.size());
  for (const auto& row : rows) {
    STARLING_ASSERT(row.size() == rows.front().size(), "the rows on a device differ in size");
    all.push_back(input(row));
  }
  return table(all);
}

address device_call::table_of(std::span<const std::byte> bytes) {
  if (bytes.empty()) return 0;
  const address to = scratch(bytes.size());
  on_->upload(bytes, to);
  return to;
}

address device_call::scratch(std::size_t bytes) {
  return held_.emplace_back(on_->allocate(bytes))->first();
}

device_call::output device_call::allocate(std::size_t size, std::size_t count) {
  constexpr std::size_t aligned = 256 / sizeof(float);
  const std::size_t stride = (size + aligned - 1) / aligned * aligned;
  return {.held = on_->allocate(count * stride * sizeof(float)),
          .count = count,
          .size = size,
          .stride = stride};
}

void device_call::run_each(kernel_request kernel, std::size_t size,
                           std::vector<std::uint64_t> arguments, std::uint32_t threads) {
  kernel.threads = {threads, 1, 1};
  arguments.insert(arguments.begin(), size);
  run({.kernel = std::move(kernel),
       .blocks = {blocks_holding(size, threads), 1, 1},
       .arguments = std::move(arguments)});
}

messages::tensor device_call::tensor_of(const output& written, std::optional<bool> all_finite) {
  return tensor_at(*on_, written.held, written.first(), written.size, all_finite);
}

std::vector<messages::tensor> device_call::tensors_of(const output& written,
                                                      std::optional<bool> all_finite) {
  std::vector<messages::tensor> rows;
  rows.reserve(written.count);
  for (std::size_t i = 0; i < written.count; ++i) {
    const address first = written.first() + i * written.stride * sizeof(float);
    rows.push_back(tensor_at(*on_, written.held, first, written.size, all_finite));
  }
  return rows;
}

std::uint32_t blocks_holding(std::size_t items, std::size_t each) {
  const std::size_t blocks = (items + each - 1) / each;
  STARLING_ASSERT(std::cmp_less_equal(blocks, std::numeric_limits<std::int32_t>::max()),
                  "a launch has too many blocks");
  return static_cast<std::uint32_t>(blocks);
}

}  // namespace starling::optimizers::devices
