#include "optimizers/backends/devices/training/plan/library_products.hpp"

#include <cstdint>
#include <utility>

#include "optimizers/backends/devices/training/plan/row_sums.hpp"

namespace starling::optimizers::devices {

namespace {

/// The libraries' fast kernels want rows of whole multiples of 16 bytes.
std::uint32_t padded_extent(std::size_t extent, std::size_t unit = 8) {
  return static_cast<std::uint32_t>(parts_of(extent, unit) * unit);
}

/// The multiplications for each element of the three matrices, all of which may be copied.
std::size_t reuse_of(const product_shape& shape) {
  const auto [rows, columns, depth, batch] = shape;
  return rows * columns * depth / ((rows * columns) + ((rows + columns) * depth));
}

factor_format format_of(factor_precision factors) {
  if (factors == factor_precision::bfloat16) return factor_format::bfloat16;
  return factors == factor_precision::tf32 ? factor_format::tf32 : factor_format::float32;
}

bool has_epilogue(const product& p) {
  return p.scale != 1 || p.bias || p.addend || p.activation != curve::none ||
         p.slope != curve::none || p.bias_sums || p.updates || !p.c_index.empty();
}

}  // namespace

std::optional<library_products::matrix> library_products::matrix_of(const product& p,
                                                                    product::factor which) {
  const bool is_a = which == product::factor::a;
  const operand& factor = is_a ? p.a : p.b;
  const std::size_t outer = is_a ? p.rows : p.columns;
  const bool outer_grows = is_a && p.grows == product::extent::rows;
  const bool depth_grows = p.grows == product::extent::depth;
  if (factor.is_along_depth) {
    const bool is_summed = p.bias_sums && p.summed == which;
    if (depth_grows || is_summed || factor.index != strided({}, p.depth, 1).index) return {};
    return matrix{.at = factor.at, .rows = outer, .columns = p.depth, .grows = outer_grows};
  }
  if (outer_grows || factor.index != strided({}, 1, outer).index) return {};
  return matrix{.at = factor.at, .rows = p.depth, .columns = outer, .grows = depth_grows};
}

place library_products::copy_of(const matrix& factor, std::vector<kernel_call>& copies) {
  const auto [found, is_new] = copied_.try_emplace(
      {factor.at.in, factor.at.array, factor.at.offset, factor.rows, factor.columns});
  // A masked micro-batch copies nothing, so the next one cannot rely on its copy of the weights.
  if (!is_new && (factor.at.in == space::workspace || b_.options().micro_batches == 1)) {
    return found->second;
  }
  const bool halves = b_.options().arithmetic.factors == factor_precision::bfloat16;
  const std::size_t rows = padded_extent(factor.rows * (factor.grows ? b_.examples() : 1));
  const std::size_t elements = rows * padded_extent(factor.columns);
  found->second = b_.array(halves ? elements / 2 : elements);
  kernel_call copy{.file = "library_factors.cl",
                   .entry = "copy_factor",
                   .constants = {{"ROWS", factor.rows},
                                 {"COLUMNS", factor.columns},
                                 {"GROWS", factor.grows},
                                 {"PADDED_ROWS", rows},
                                 {"HALVES", halves},
                                 {"ALIGNED", factor.at.offset % 4 == 0 && factor.columns % 4 == 0}},
                   .arguments = {factor.at, found->second}};
  copy.blocks = parts_of(elements / 8, copy.threads);
  copies.push_back(std::move(copy));
  return found->second;
}

std::optional<library_steps> library_products::lower(const product& p) {
  const product_shape shape = shape_of(p, b_.examples());
  const auto reuse_min = b_.options().library_reuse_min;
  const auto a = matrix_of(p, product::factor::a);
  const auto b = matrix_of(p, product::factor::b);
  if (!reuse_min || reuse_of(shape) < *reuse_min || !a || !b || !p.c || p.batch != 1 ||
      p.grows == product::extent::batch || (p.bias_sums && p.grows != product::extent::depth)) {
    return std::nullopt;
  }
  const library_product sizes{
      .rows = padded_extent(shape.rows),
      .columns = padded_extent(shape.columns, 4),
      .depth = padded_extent(shape.depth),
      .a = {.stride = padded_extent(a->columns), .is_transposed = !p.a.is_along_depth},
      .b = {.stride = padded_extent(b->columns), .is_transposed = p.b.is_along_depth},
      .c_stride = padded_extent(shape.columns, 4),
      .format = format_of(b_.options().arithmetic.factors)};
  library_steps steps{.sizes = sizes, .c = *p.c};
  steps.a = copy_of(*a, steps.copies);
  steps.b = copy_of(*b, steps.copies);
  steps.needs_epilogue = has_epilogue(p) || sizes.rows != shape.rows ||
                         sizes.columns != shape.columns || steps.c.in != space::workspace ||
                         steps.c.offset % 4 != 0;
  if (steps.needs_epilogue) {
    steps.c = b_.array(split_size(p, shape) + ((sizes.rows - shape.rows) * sizes.columns));
  }
  if (p.bias_sums) {
    const matrix& summed = p.summed == product::factor::a ? *a : *b;
    const row_sum sum{.from = summed.at,
                      .to = steps.c + (shape.rows * sizes.columns),
                      .columns = summed.columns,
                      .stride = summed.columns,
                      .places = summed.rows};
    steps.bias_sums = call_for(sum, b_.examples());
  }
  return steps;
}

}  // namespace starling::optimizers::devices
