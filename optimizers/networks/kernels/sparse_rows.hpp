#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/core/kernels/row_products.hpp"

// Products whose left factor is mostly zeros, as the deltas below a max pooling are. Terms are
// added in their order, so finite sums have the bits of the dense product in row_products.hpp.

namespace starling::optimizers::kernels {

/// The numbers of a matrix that are not zero, in compressed sparse row form.
struct sparse_rows {
  struct entry {
    std::uint32_t column = 0;
    float value = 0;
  };
  std::vector<std::uint32_t> starts;  ///< Of each row in `entries`, and then the end of the last.
  std::vector<entry> entries;         ///< May be longer than that.
};

/// Reuses the memory of `to`. Requires fewer than 2³² numbers.
void compress(const matrix& from, sparse_rows& to);
/// `columns`: of the matrix that `from` was made of.
void transpose(const sparse_rows& from, std::size_t columns, sparse_rows& to);

/// Runs of numbers that lie anywhere in memory: the i-th begins at `first[i] + offset`.
template <class Number>
struct scattered_rows {
  std::span<Number* const> first;
  std::size_t offset = 0;
};

/// y += a x, row after row; rows of y may overlap. Rows of x and y have `length` numbers.
void add_sparse_product(const sparse_rows& a, scattered_rows<const float> x, std::size_t length,
                        scattered_rows<float> y);

}  // namespace starling::optimizers::kernels
