#include "optimizers/backends/devices/runtime/launch_checks.hpp"

#include <algorithm>
#include <limits>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

stored_shape stored_a(const library_product& product) {
  if (product.a.is_transposed) return {.rows = product.depth, .columns = product.rows};
  return {.rows = product.rows, .columns = product.depth};
}

stored_shape stored_b(const library_product& product) {
  if (product.b.is_transposed) return {.rows = product.columns, .columns = product.depth};
  return {.rows = product.depth, .columns = product.columns};
}

void assert_valid(const launch& what) {
  if (const auto& product = what.product) {
    STARLING_ASSERT(what.kernel.file.empty(), "a launch has both a kernel and a product");
    STARLING_ASSERT(product->depth > 0, "a product has no depth");
    STARLING_ASSERT(product->a.stride >= stored_a(*product).columns &&
                        product->b.stride >= stored_b(*product).columns &&
                        product->c_stride >= product->columns,
                    "a stride is shorter than its row");
    const auto element = product->format == factor_format::bfloat16 ? 2U : 4U;
    STARLING_ASSERT(product->a.first % element == 0 && product->b.first % element == 0 &&
                        product->c % sizeof(float) == 0,
                    "a matrix is not aligned to its elements");
    return;
  }
  constexpr std::uint64_t depth_max = 64, blocks_max = 65'535;
  const auto [x, y, z] = what.kernel.threads;
  const auto threads = std::uint64_t{x} * y * z;
  STARLING_ASSERT(threads > 0 && threads <= threads_max && z <= depth_max,
                  "a block has no threads, or too many");
  STARLING_ASSERT(what.blocks[0] <= std::uint32_t{std::numeric_limits<std::int32_t>::max()} &&
                      what.blocks[1] <= blocks_max && what.blocks[2] <= blocks_max,
                  "a grid has too many blocks");
}

bool is_empty(const launch& what) {
  if (what.product) return what.product->rows == 0 || what.product->columns == 0;
  return std::ranges::contains(what.blocks, 0U);
}

}  // namespace starling::optimizers::devices
