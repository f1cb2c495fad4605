#include "optimizers/backends/devices/rules/distance_sums.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

namespace {

/// One level of a `sum_order` above the first, whose items are `numbers` doubles each.
class sum_level {
 public:
  sum_level(device_call& call, std::span<const std::size_t> cuts, std::size_t numbers)
      : call_(&call),
        cuts_(cuts),
        numbers_(numbers),
        table_(call.table(cuts)),
        sums_(call.scratch(size() * numbers * sizeof(double))) {}

  [[nodiscard]] std::size_t size() const { return cuts_.size() - 1; }
  [[nodiscard]] address sums() const { return sums_; }

  /// Adds the items `first` … `last` - 1 of the level below, after all earlier ones.
  void add(address items, std::size_t first, std::size_t last) {
    STARLING_ASSERT(last <= cuts_.back(), "an order of sums leaves items out");
    const auto sum_of = [this](std::size_t item) {
      return static_cast<std::size_t>(std::ranges::upper_bound(cuts_, item) - cuts_.begin()) - 1;
    };
    const std::size_t begin = sum_of(first), end = sum_of(last - 1) + 1;
    call_->run_each({.file = "rule_distances.cl", .entry = "add_items"}, (end - begin) * numbers_,
                    {numbers_, items, first, last, table_ + begin * sizeof(std::uint64_t),
                     sums_ + begin * numbers_ * sizeof(double)});
  }

 private:
  device_call* call_;
  std::span<const std::size_t> cuts_;
  std::size_t numbers_;
  address table_;
  address sums_;
};

/// `of_blocks` writes `numbers` sums for each block of columns. It lacks its second dimension, and
/// its first two arguments are still to be filled in.
std::vector<double> sum_in_order(device_call& call, launch of_blocks, std::size_t numbers,
                                 const messages::sum_order& order, std::size_t scratch_bytes) {
  constexpr std::size_t grid_max = 65'535;
  const std::size_t blocks = order.front().size() - 1;
  const std::size_t at_once = std::clamp<std::size_t>(scratch_bytes / (numbers * sizeof(double)), 1,
                                                      std::min(blocks, grid_max));
  const address cuts = call.table(order.front());
  const address items = call.scratch(at_once * numbers * sizeof(double));
  sum_level level(call, order[1], numbers);
  for (std::size_t first = 0; first < blocks; first += at_once) {
    const std::size_t last = std::min(first + at_once, blocks);
    of_blocks.blocks[1] = static_cast<std::uint32_t>(last - first);
    of_blocks.arguments[0] = cuts + first * sizeof(std::uint64_t);
    of_blocks.arguments[1] = items;
    call.run(of_blocks);
    level.add(items, first, last);
  }
  for (std::size_t next = 2; level.size() > 1; ++next) {
    sum_level above(call, order.at(next), numbers);
    above.add(level.sums(), 0, level.size());
    level = above;
  }
  return call.read<double>(level.sums(), numbers);
}

void expect_order_of(std::span<const messages::tensor> rows, const messages::sum_order& order) {
  STARLING_ASSERT(order.size() >= 2 && order.front().back() == rows.front().size(),
                  "an order of sums does not cover the columns");
}

}  // namespace

std::vector<double> distances_to_point(device_call& call, std::span<const messages::tensor> rows,
                                       const messages::tensor& point,
                                       const messages::sum_order& order,
                                       std::size_t scratch_bytes) {
  constexpr std::uint32_t lanes = 8, block_rows = 16;
  const address table = call.inputs(rows);
  expect_order_of(rows, order);
  return sum_in_order(call,
                      {.kernel = {.file = "rule_distances.cl",
                                  .entry = "distances_to_point",
                                  .threads = {lanes, block_rows, 1}},
                       .blocks = {blocks_holding(rows.size(), block_rows), 1, 1},
                       .arguments = {0, 0, table, rows.size(), call.input(point)}},
                      rows.size(), order, scratch_bytes);
}

std::vector<double> distances_of_pairs(device_call& call, std::span<const messages::tensor> rows,
                                       messages::precision of, const messages::sum_order& order,
                                       std::size_t scratch_bytes) {
  constexpr std::size_t tile_rows = 16;
  const std::size_t n = rows.size();
  std::vector<double> distances(n * n);
  if (n < 2) return distances;
  expect_order_of(rows, order);
  const bool in_float = of == messages::precision::float32;
  const std::size_t tiles = blocks_holding(n, tile_rows);
  launch of_blocks{.kernel = {.file = "rule_distances.cl",
                              .entry = "distances_of_pairs",
                              .threads = {in_float ? 16U : 8U, 4, 4}},
                   .blocks = {blocks_holding(tiles * (tiles + 1), 2), 1, 1},
                   .arguments = {0, 0, call.inputs(rows), n}};
  if (in_float) of_blocks.kernel.constants["IN_FLOAT"] = "1";
  const auto pairs =
      sum_in_order(call, std::move(of_blocks), n * (n - 1) / 2, order, scratch_bytes);
  auto pair = pairs.begin();
  for (std::size_t j = 1; j < n; ++j) {
    for (std::size_t i = 0; i < j; ++i) distances[i * n + j] = distances[j * n + i] = *pair++;
  }
  return distances;
}

}  // namespace starling::optimizers::devices
