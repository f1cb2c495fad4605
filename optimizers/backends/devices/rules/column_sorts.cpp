#include "optimizers/backends/devices/rules/column_sorts.hpp"

#include <algorithm>
#include <bit>
#include <format>
#include <optional>
#include <string>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

namespace {

constexpr std::size_t register_rows_max = 128;
/// A processor has few registers, and its compiler takes minutes for a large network.
constexpr std::size_t processor_rows_max = 16;

/// The comparators of Batcher's merge exchange; Knuth, volume 3, 5.2.2 M.
std::string sorting_network(std::size_t n) {
  std::string network;
  const std::size_t top = std::bit_ceil(n) / 2;
  for (std::size_t p = top; p > 0; p /= 2) {
    for (std::size_t q = top, remainder = 0, apart = p; apart > 0; apart = q - p, q /= 2) {
      for (std::size_t i = 0; i + apart < n; ++i) {
        if ((i & p) == remainder) network += std::format("X({},{})", i, i + apart);
      }
      remainder = p;
    }
  }
  return network;
}

/// Each is written once, because that takes longer than a launch.
const std::string& network_of(std::size_t places) {
  static const auto networks = [] {
    std::array<std::string, register_rows_max / 4> all;
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = sorting_network(4 * (i + 1));
    return all;
  }();
  return networks.at(places / 4 - 1);
}

}  // namespace

bool fits_registers(const device_facts& facts, std::size_t rows) {
  return rows <= (facts.is_processor ? processor_rows_max : register_rows_max);
}

messages::tensor rank_mean_in_registers(device_call& call, std::span<const messages::tensor> rows,
                                        messages::device_arithmetic::ranks kept, float scale) {
  const std::size_t n = rows.size();
  STARLING_ASSERT(fits_registers(call.facts(), n), "too many rows for a network in registers");
  const std::size_t step = n > 64 ? 16 : std::clamp<std::size_t>(std::bit_ceil(n) / 4, 4, 8);
  const std::size_t places = (n + step - 1) / step * step;
  const bool is_median = kept.first == (n - 1) / 2 && kept.last == n / 2 + 1;
  const address table = call.inputs(rows);
  const auto out = call.allocate(rows.front().size());
  constexpr std::uint32_t threads = 128;
  call.run_each({.file = "rule_network.cl",
                 .entry = "rank_mean",
                 .constants = {{"ROWS", std::to_string(places)},
                               {"ROWS_MIN", std::to_string(places - step + 1)},
                               {"SKIPPED", std::to_string(is_median ? places / 2 - 1 : 0)},
                               {"NETWORK", network_of(places)}}},
                out.size, {table, n, kept.first, kept.last, argument_of(scale), out.first()},
                threads);
  return call.tensor_of(out, true);
}

messages::tensor mean_of_sorted(device_call& call, std::span<const messages::tensor> rows,
                                const column_mean& mean, std::size_t scratch_bytes) {
  constexpr std::array macros{"RANKS", "NEAREST", "MARKED"};
  constexpr std::size_t threads = device_call::column_threads;
  constexpr std::size_t shared_bytes_max = std::size_t{48} << 10U;
  const std::size_t places = std::max<std::size_t>(std::bit_ceil(rows.size()), 8);
  const std::size_t column_bytes = (places + places / 8) * sizeof(float);
  const std::size_t fitting =
      std::min<std::size_t>(call.facts().shared_bytes, shared_bytes_max) / column_bytes;
  const std::size_t columns = std::clamp<std::size_t>(std::bit_floor(fitting), 1, threads);
  const address table = call.inputs(rows);
  const auto out = call.allocate(rows.front().size());
  std::size_t blocks = blocks_holding(out.size, columns);
  if (fitting == 0) blocks = std::clamp<std::size_t>(scratch_bytes / column_bytes, 1, blocks);
  const address scratch = fitting == 0 ? call.scratch(blocks * column_bytes) : 0;
  const auto [a, b, c] = mean.arguments;
  call.run({.kernel = {.file = "rule_sorted.cl",
                       .entry = "sorted_mean",
                       .constants = {{"ROWS", std::to_string(places)},
                                     {"COLUMNS", std::to_string(columns)},
                                     {"IN_SHARED", fitting > 0 ? "1" : "0"},
                                     {macros.at(std::to_underlying(mean.of)), "1"}},
                       .threads = {threads, 1, 1}},
            .blocks = {static_cast<std::uint32_t>(blocks), 1, 1},
            .arguments = {out.size, table, rows.size(), a, b, c, scratch, out.first()}});
  // The values that stand in for missing marked ones may be anything.
  return call.tensor_of(out,
                        mean.of == column_mean::kind::marked ? std::nullopt : std::optional(true));
}

}  // namespace starling::optimizers::devices
