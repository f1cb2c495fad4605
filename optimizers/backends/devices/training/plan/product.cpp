#include "optimizers/backends/devices/training/plan/product.hpp"

#include <algorithm>
#include <bit>
#include <format>
#include <utility>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

namespace {

bool moves_in_vectors(const operand& factor, std::size_t outer, std::size_t depth) {
  return factor.has_aligned_runs && factor.at.offset % 4 == 0 &&
         (factor.is_along_depth ? depth : outer) % 4 == 0;
}

bool stores_in_vectors(const product& p) {
  const auto is_aligned = [](const std::optional<place>& at) { return !at || at->offset % 4 == 0; };
  return (p.c_index.empty() || p.c_has_aligned_runs) && p.columns % 4 == 0 && is_aligned(p.c) &&
         is_aligned(p.addend) && is_aligned(p.kept);
}

void assert_consistent(const product& p, const tiling& tiles, const product_arithmetic& how) {
  const auto is_side = [](std::size_t side, std::size_t least) {
    return std::has_single_bit(side) && side >= least && side <= 128;
  };
  STARLING_ASSERT(is_side(tiles.rows, 32) && is_side(tiles.columns, 16) &&
                      (tiles.depth == 16 || tiles.depth == 32) && tiles.splits > 0,
                  "there is no such tile");
  STARLING_ASSERT(how.uses_mma ? how.factors != factor_precision::float32
                               : how.factors != factor_precision::tf32,
                  "the precision does not fit the instruction");
  STARLING_ASSERT(p.slope == curve::none || (p.kept && p.activation == curve::none),
                  "a derivative needs what was kept, and excludes an activation");
  STARLING_ASSERT(!p.updates || (!p.bias && !p.addend && !p.kept && p.scale == 1),
                  "an update excludes the other epilogues");
  STARLING_ASSERT(p.batch == 1 || !p.c_index.empty(), "a batch needs an index of C");
}

/// The sums of one thread.
struct thread_share {
  std::size_t rows = 4;
  std::size_t columns = 4;
};

thread_share share_of(const tiling& tiles, bool uses_mma) {
  const std::size_t area = tiles.rows * tiles.columns;
  if (area >= 8'192) return {.rows = 8, .columns = 8};
  if (uses_mma) return {.rows = 4, .columns = tiles.columns == 16 ? 4UZ : 8UZ};
  return {.rows = area >= 4'096 ? 8UZ : 4UZ, .columns = 4};
}

/// The longest side of a tile that pads the extent little more than the shortest does.
std::size_t side_for(std::size_t extent, std::size_t shortest) {
  const auto padded = [=](std::size_t side) { return parts_of(extent, side) * side; };
  std::size_t side = 128;
  while (6 * padded(side) > 7 * padded(shortest)) side /= 2;
  return side;
}

std::size_t blocks_of(const product_shape& shape, const tiling& tiles) {
  return parts_of(shape.rows, tiles.rows) * parts_of(shape.columns, tiles.columns) * shape.batch;
}

/// A split writes and reads its tile once more, so it must be much deeper than the tile is wide.
std::size_t splits_for(const product_shape& shape, const tiling& tiles) {
  constexpr std::size_t blocks_wanted = 32;
  const std::size_t depth_min = std::max(256UZ, 4 * std::min(tiles.rows, tiles.columns));
  return std::max(1UZ, std::min(shape.depth / depth_min, blocks_wanted / blocks_of(shape, tiles)));
}

}  // namespace

operand strided(place at, std::size_t outer_stride, std::size_t depth_stride) {
  STARLING_ASSERT(outer_stride == 1 || depth_stride == 1, "a matrix has no neighbours");
  const bool is_along_depth = depth_stride == 1;
  return {.at = at,
          .index = std::format("(i*{}+k*{})", outer_stride, depth_stride),
          .is_along_depth = is_along_depth,
          .has_aligned_runs = (is_along_depth ? outer_stride : depth_stride) % 4 == 0};
}

product_shape shape_of(const product& p, std::size_t examples) {
  const auto times = [&](product::extent which) { return p.grows == which ? examples : 1; };
  return {.rows = p.rows * times(product::extent::rows),
          .columns = p.columns,
          .depth = p.depth * times(product::extent::depth),
          .batch = p.batch * times(product::extent::batch)};
}

tiling tiling_for(const product_shape& shape, bool uses_mma) {
  tiling tiles{.rows = side_for(shape.rows, 32), .columns = side_for(shape.columns, 16)};
  // A shallow product waits for memory, which more and smaller blocks hide better.
  const std::size_t area_max = shape.depth < 64 ? 4'096 : 16'384;
  constexpr std::size_t blocks_min = 6;
  while (std::max(tiles.rows, tiles.columns) > 32 &&
         (tiles.rows * tiles.columns > area_max ||
          blocks_of(shape, tiles) * splits_for(shape, tiles) < blocks_min)) {
    (tiles.rows > tiles.columns ? tiles.rows : tiles.columns) /= 2;
  }
  // Registers hold a thread's sums, and its part of the next tiles.
  const thread_share each = share_of(tiles, uses_mma);
  const bool is_light = each.rows * each.columns <= 32 && tiles.rows < 128;
  tiles.depth = is_light && shape.depth > 16 ? 32 : 16;
  tiles.splits = splits_for(shape, tiles);
  return tiles;
}

kernel_request kernel_for(const product& p, const product_shape& shape, const tiling& tiles,
                          const product_arithmetic& how) {
  assert_consistent(p, tiles, how);
  const thread_share each = share_of(tiles, how.uses_mma);
  const std::size_t split_depth =
      parts_of(parts_of(shape.depth, tiles.splits), tiles.depth) * tiles.depth;
  const std::map<std::string, std::size_t> numbers{
      {"ROWS", p.rows},
      {"COLUMNS", p.columns},
      {"DEPTH", p.depth},
      {"BATCH", p.batch},
      {"GROWS", std::to_underlying(p.grows)},
      {"TILE_ROWS", tiles.rows},
      {"TILE_COLUMNS", tiles.columns},
      {"TILE_DEPTH", tiles.depth},
      {"EACH_ROWS", each.rows},
      {"EACH_COLUMNS", each.columns},
      {"SPLITS", tiles.splits},
      {"SPLIT_DEPTH", tiles.splits == 1 ? 0 : split_depth},
      {"ONE_TURN", shape.depth <= tiles.depth},
      {"FACTORS", std::to_underlying(how.factors)},
      {"USES_MMA", how.uses_mma},
      {"A_ALONG_DEPTH", p.a.is_along_depth},
      {"B_ALONG_DEPTH", p.b.is_along_depth},
      {"A_VECTOR", moves_in_vectors(p.a, p.rows, p.depth)},
      {"B_VECTOR", moves_in_vectors(p.b, p.columns, p.depth)},
      {"C_VECTOR", stores_in_vectors(p)},
      {"STORES", p.c.has_value()},
      {"SCALE", std::bit_cast<std::uint32_t>(p.scale)},
      {"BIASED", p.bias.has_value()},
      {"ADDS", p.addend.has_value()},
      {"CURVE", std::to_underlying(p.activation)},
      {"SLOPE", std::to_underlying(p.slope)},
      {"KEEPS", p.kept && p.slope == curve::none},
      {"SUMS", p.bias_sums ? std::to_underlying(p.summed) : 0},
      {"BIAS_STRIDE", p.bias_stride},
      {"UPDATES", p.updates},
      {"ADAM", p.updates && how.is_adam}};
  const auto threads = tiles.rows / each.rows * (tiles.columns / each.columns);
  kernel_request request{.file = p.file,
                         .entry = "product",
                         .constants = p.constants,
                         .threads = {static_cast<std::uint32_t>(threads), 1, 1}};
  for (const auto& [name, value] : numbers) request.constants[name] = std::to_string(value);
  request.constants["A_INDEX"] = p.a.index;
  request.constants["B_INDEX"] = p.b.index;
  request.constants["C_INDEX"] = p.c_index.empty() ? "(row*COLUMNS+column)" : p.c_index;
  return request;
}

std::size_t split_size(const product& p, const product_shape& shape) {
  const std::size_t sums = p.summed == product::factor::a ? shape.rows : shape.columns;
  return 4 * ((shape.rows * parts_of(shape.columns, 4)) + (p.bias_sums ? parts_of(sums, 4) : 0));
}

}  // namespace starling::optimizers::devices
