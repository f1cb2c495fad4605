#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "optimizers/backends/devices/training/plan/plan.hpp"

namespace starling::optimizers::devices {

/// As numbered in curves.cl.
enum class curve : std::uint8_t { none, relu, tanh, gelu, silu };

/// What factors are rounded to. Sums are float32.
enum class factor_precision : std::uint8_t { float32, tf32, bfloat16 };

/// A factor of a product.
struct operand {
  place at;
  /// The element's index, as an `i32` expression of `batch`, `i` (the row of A or the column of B)
  /// and `k`. A negative index stands for a zero.
  std::string index;
  bool is_along_depth = false;  ///< Neighbours in memory differ in `k`, and not in `i`.
  /// In that direction, four elements from a multiple of four on are all zeros, or are neighbours
  /// from an index that is a multiple of four.
  bool has_aligned_runs = false;
};

/// A plain matrix. One of the strides is 1.
[[nodiscard]] operand strided(place at, std::size_t outer_stride, std::size_t depth_stride);

/// C = A B for each matrix of a batch, followed by these, in this order: `scale`, `bias`, `addend`,
/// and either `activation` or `slope`.
struct product {
  enum class extent : std::uint8_t { rows, depth, batch };
  enum class factor : std::uint8_t { none, a, b };

  std::size_t rows = 0;
  std::size_t columns = 0;
  std::size_t depth = 0;
  std::size_t batch = 1;
  extent grows = extent::rows;  ///< This one is given for one example.
  operand a;
  operand b;
  std::optional<place> c{};  ///< None: only `bias_sums` are wanted.
  /// An expression of `batch`, `row` and `column`, in which columns are neighbours; empty: rows
  /// follow each other. `addend` and `kept` have the same layout.
  std::string c_index{};
  bool c_has_aligned_runs = false;  ///< Of a `c_index` that is given.

  float scale = 1;
  std::optional<place> bias{};  ///< By column.
  std::optional<place> addend{};
  curve activation = curve::none;
  curve slope = curve::none;  ///< Multiplies by its derivative at `kept`.
  /// With `activation`, it receives what that is applied to. With `slope`, see `sloped`.
  std::optional<place> kept{};

  /// This factor's sums along the depth go to `bias_sums`: the gradient of a bias.
  factor summed = factor::none;
  std::optional<place> bias_sums{};
  std::size_t bias_stride = 0;  ///< From one matrix of the batch to the next.
  bool updates = false;         ///< `c` and `bias_sums` are parameters, which take a step.

  /// Another file may define functions for the indices, and must then include product.cl.
  std::string file = "product.cl";
  std::map<std::string, std::string> constants{};
};

/// How blocks divide a product. It decides the order of the sums.
struct tiling {
  std::size_t rows = 0;     ///< Of a block: 32, 64 or 128.
  std::size_t columns = 0;  ///< The same, or 16.
  std::size_t depth = 0;    ///< 16 or 32.
  std::size_t splits = 1;   ///< Blocks that share a sum, which a second launch then joins.
};

/// A product's extents with so many examples.
struct product_shape {
  std::size_t rows = 0;
  std::size_t columns = 0;
  std::size_t depth = 0;
  std::size_t batch = 0;
};
[[nodiscard]] product_shape shape_of(const product& p, std::size_t examples);

/// It sees one node's shape, and never the number of nodes.
[[nodiscard]] tiling tiling_for(const product_shape& shape, bool uses_mma);

struct product_arithmetic {
  factor_precision factors = factor_precision::float32;
  bool uses_mma = false;  ///< Required by TF32.
  bool is_adam = false;   ///< Of a product that `updates`.
};

/// The entry `product` of its file; `join_splits` takes the same macros.
[[nodiscard]] kernel_request kernel_for(const product& p, const product_shape& shape,
                                        const tiling& tiles, const product_arithmetic& how);

/// The elements that one split of one matrix leaves for `join_splits`.
[[nodiscard]] std::size_t split_size(const product& p, const product_shape& shape);

}  // namespace starling::optimizers::devices
