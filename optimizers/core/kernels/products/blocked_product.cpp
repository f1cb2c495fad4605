#include "optimizers/core/kernels/products/blocked_product.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <utility>

#include "messages/instruction_sets.hpp"
#include "optimizers/core/kernels/halves.hpp"
#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers::kernels {

namespace {

/// A block of the right factor stays in the second cache while all rows pass.
constexpr std::size_t block_columns = 256;
constexpr std::size_t block_rows = 8 * tile_rows;
constexpr std::size_t rows_ahead = 6;  // of the one that is being packed
constexpr std::size_t floats_in_cache_line = 16;

/// A cache line more than a panel needs: panels are filled side by side, and at distances of a
/// power of two they would evict each other.
constexpr std::size_t panel_size_of(std::size_t width) {
  return panel_depth_max * width + floats_in_cache_line;
}
constexpr std::size_t left_panel_size = panel_size_of(word_group);

constexpr std::size_t parts_of(std::size_t whole, std::size_t part) {
  return (whole + part - 1) / part;
}

struct packing_buffers {
  alignas(64) std::array<float, block_columns / word_group * panel_size_of(word_group)> right;
  alignas(64) std::array<float, block_rows / tile_rows * left_panel_size> left;
  alignas(64) std::array<float, std::max(word_group* panel_depth_max, block_columns)> staged;
  alignas(64) std::array<float, tile_rows * tile_columns_max> edge;
  alignas(64) std::array<float, block_columns> zeros;
};

/// A part of one factor. Its lines are rows of the left factor, or columns of the right one.
struct factor_block {
  const float* first = nullptr;
  std::size_t lines = 0;
  std::size_t depth = 0;   ///< In numbers.
  bool by_depth = false;   ///< Whether it is stored as depth × lines.
  std::size_t stride = 0;  ///< Between the rows that it is stored in.

  [[nodiscard]] std::size_t stored_rows() const { return by_depth ? depth : lines; }
  /// The processor does not foresee short runs that lie far apart. Always inlined, because GCC
  /// drops a call that only prefetches.
  [[gnu::always_inline]] void prefetch(std::size_t row, std::size_t count) const {
    const std::size_t length = by_depth ? lines : depth;
    for (std::size_t i = row; i < std::min(row + count, stored_rows()); ++i) {
      for (std::size_t j = 0; j < length; j += floats_in_cache_line) {
        __builtin_prefetch(first + i * stride + j, 0, 2);
      }
      __builtin_prefetch(first + i * stride + length - 1, 0, 2);
    }
  }
};

/// Copies `panels` runs of `width` words, which begin `from_stride` apart, to one panel each.
STARLING_EACH_SET void copy_to_panels(const float* from, std::size_t from_stride,
                                      std::size_t panels, std::size_t width, float* to) {
  using group = float __attribute__((vector_size(word_group * sizeof(float))));
  static_assert(sizeof(group) == word_group * sizeof(float));
  for (std::size_t i = 0; i < width; i += word_group) {
    for (std::size_t p = 0; p < panels; ++p) {
      group words;  // without it, GCC copies in halves
      std::memcpy(&words, from + p * from_stride + i, sizeof words);
      std::memcpy(to + p * panel_size_of(width) + i, &words, sizeof words);
    }
  }
}

/// Packs blocks, and multiplies what it has packed. Panels are filled up with zeros.
class block_multiplier {
 public:
  block_multiplier(const tile_kernel& kernel, packing_buffers& buffers)
      : kernel_(kernel), buffers_(buffers) {}

  void pack_right(const factor_block& b) {
    columns_ = b.lines;
    words_ = kernel_.bf16 ? packed_size(b.depth) : b.depth;
    const std::size_t width = kernel_.columns;
    if (b.by_depth) return pack_by_depth(b, width, width, buffers_.right.data());
    const std::size_t padded = parts_of(b.lines, width) * width;
    for (std::size_t j = 0; j < padded; j += word_group) {
      pack_lines(b, j, word_group, buffers_.staged.data());
      transpose({buffers_.staged.data(), word_group, words_, panel_depth_max},
                &buffers_.right[j / width * panel_size_of(width) + j % width], width);
    }
  }

  /// `a` is as deep as the right block.
  void pack_left(const factor_block& a) {
    left_ = a;
    float* const to = buffers_.left.data();
    if (a.by_depth) return pack_by_depth(a, tile_rows, word_group, to);
    for (std::size_t i = 0; i < a.lines; i += tile_rows) {
      if (!is_read_in_place(i)) pack_lines(a, i, tile_rows, to + i / tile_rows * left_panel_size);
    }
  }

  /// result = start + left × right. Meanwhile it fetches `next`, which will be packed afterwards.
  void multiply(const float* start, std::size_t start_stride, float* result, std::size_t stride,
                const factor_block& next) {
    const std::size_t tiles =
        parts_of(left_.lines, tile_rows) * parts_of(columns_, kernel_.columns);
    const std::size_t fetched_by_tile = parts_of(next.stored_rows(), tiles);
    std::size_t fetched = 0;
    for (std::size_t i = 0; i < left_.lines; i += tile_rows) {
      const std::size_t rows = std::min(tile_rows, left_.lines - i);
      const auto [left, left_stride] = left_panel(i);
      for (std::size_t j = 0; j < columns_; j += kernel_.columns) {
        const std::size_t columns = std::min(kernel_.columns, columns_ - j);
        const tile t{.left = left,
                     .left_stride = left_stride,
                     .right = &buffers_.right[j / kernel_.columns * panel_size_of(kernel_.columns)],
                     .depth = words_,
                     .start = start + i * start_stride + j,
                     .start_stride = start_stride,
                     .result = result + i * stride + j,
                     .result_stride = stride};
        next.prefetch(fetched, fetched_by_tile);
        fetched += fetched_by_tile;
        if (rows < tile_rows || columns < kernel_.columns) {
          multiply_edge(t, rows, columns);
          continue;
        }
        if (i + 2 * tile_rows <= left_.lines) prefetch_tile(t.result + tile_rows * stride, stride);
        kernel_.multiply(t);
      }
    }
  }

 private:
  /// Whole rows of float32 are a left panel as they are.
  [[nodiscard]] bool is_read_in_place(std::size_t row) const {
    return !kernel_.bf16 && !left_.by_depth && row + tile_rows <= left_.lines;
  }

  /// Where the panel that begins at `row` is, and its stride.
  [[nodiscard]] std::pair<const float*, std::size_t> left_panel(std::size_t row) const {
    if (is_read_in_place(row)) return {left_.first + row * left_.stride, left_.stride};
    return {&buffers_.left[row / tile_rows * left_panel_size],
            left_.by_depth ? left_by_depth : panel_depth_max};
  }

  [[gnu::always_inline]] void prefetch_tile(const float* first, std::size_t stride) const {
    for (std::size_t r = 0; r < tile_rows; ++r) {
      for (std::size_t j = 0; j < kernel_.columns; j += floats_in_cache_line) {
        __builtin_prefetch(first + r * stride + j);
      }
    }
  }

  /// A tile that reaches beyond the result is computed in a buffer.
  void multiply_edge(const tile& t, std::size_t rows, std::size_t columns) {
    tile whole = t;
    whole.start = whole.result = buffers_.edge.data();
    whole.start_stride = whole.result_stride = kernel_.columns;
    std::fill_n(whole.result, tile_rows * kernel_.columns, 0.0F);
    copy_columns({t.start, rows, columns, t.start_stride}, whole.result, kernel_.columns);
    kernel_.multiply(whole);
    copy_columns({whole.result, rows, columns, kernel_.columns}, t.result, t.result_stride);
  }

  /// Of a block that is stored line by line: `count` lines, to rows of `panel_depth_max` words.
  void pack_lines(const factor_block& f, std::size_t first, std::size_t count, float* to) const {
    for (std::size_t i = first; i < first + count; ++i, to += panel_depth_max) {
      if (i >= f.lines) {
        std::fill_n(to, words_, 0.0F);
      } else if (kernel_.bf16) {
        to[words_ - 1] = 0;  // an odd depth leaves half of it
        pack_halves(half_format::bf16, {f.first + i * f.stride, f.depth}, to);
      } else {
        std::copy_n(f.first + i * f.stride, f.depth, to);
      }
    }
  }

  /// Of a block that is stored by depth: `lines` to a panel, in rows of `width` ≥ `lines` words.
  void pack_by_depth(const factor_block& f, std::size_t lines, std::size_t width, float* to) {
    const std::size_t panels = parts_of(f.lines, lines);
    const std::size_t read = (panels - 1) * lines + width;
    float* const staged = buffers_.staged.data();
    const std::size_t each = kernel_.bf16 ? 2 : 1;
    std::fill(staged + f.lines, staged + read, 0.0F);
    for (std::size_t k = 0; k < words_; ++k) {
      const float* row = f.first + each * k * f.stride;
      if (lines == width) f.prefetch(each * k + rows_ahead, each);  // a left block is there already
      if (kernel_.bf16) {
        const float* const next = 2 * k + 1 < f.depth ? row + f.stride : buffers_.zeros.data();
        pack_bf16_pairs({row, f.lines}, next, staged);
        row = staged;
      } else if (read > f.lines && (k + 1 == words_ || read > f.stride + f.lines)) {
        // Elsewhere the surplus is read from the next row; its sums are not stored.
        std::copy_n(row, f.lines, staged);
        row = staged;
      }
      copy_to_panels(row, lines, panels, width, to + k * width);
    }
  }

  tile_kernel kernel_;
  packing_buffers& buffers_;
  factor_block left_;
  std::size_t columns_ = 0;
  std::size_t words_ = 0;
};

/// The block of `whole` that begins at a line and a depth.
factor_block block_of(factor_block whole, std::size_t line, std::size_t lines_max, std::size_t k,
                      std::size_t depth_max) {
  whole.first += whole.by_depth ? k * whole.stride + line : line * whole.stride + k;
  whole.lines = std::min(lines_max, whole.lines - line);
  whole.depth = std::min(depth_max, whole.depth - k);
  return whole;
}

}  // namespace

void multiply_blocked(const tile_kernel& kernel, const matrix_product& what, const float* bias) {
  thread_local const auto buffers = std::make_unique<packing_buffers>();
  const auto [rows, columns, depth] = what.shape;
  const factor_block a{what.a, rows, depth, what.a_transposed, what.a_transposed ? rows : depth};
  const factor_block b{what.b, columns, depth, !what.b_transposed,
                       what.b_transposed ? depth : columns};
  const std::size_t block_depth = (kernel.bf16 ? 2 : 1) * panel_depth_max;
  block_multiplier blocks(kernel, *buffers);
  for (std::size_t j = 0; j < columns; j += block_columns) {
    const float* const first_row = bias == nullptr ? buffers->zeros.data() : bias + j;
    for (std::size_t k = 0; k < depth; k += block_depth) {
      blocks.pack_right(block_of(b, j, block_columns, k, block_depth));
      const bool adds = what.adds || k > 0;
      for (std::size_t i = 0; i < rows; i += block_rows) {
        blocks.pack_left(block_of(a, i, block_rows, k, block_depth));
        float* const c = what.c + i * columns + j;
        const auto next = i + block_rows < rows
                              ? block_of(a, i + block_rows, block_rows, k, block_depth)
                              : factor_block{};
        blocks.multiply(adds ? c : first_row, adds ? columns : 0, c, columns, next);
      }
    }
  }
}

}  // namespace starling::optimizers::kernels
