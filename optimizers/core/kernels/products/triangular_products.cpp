#include "optimizers/core/kernels/products/triangular_products.hpp"

#include <algorithm>

namespace starling::optimizers::kernels {

namespace {

/// Narrower bands skip more, but fill no vector of AVX-512.
constexpr std::size_t triangle_band = 16;

}  // namespace

triangular_products::triangular_products(std::size_t side, std::size_t width, float* scratch)
    : side_(side), width_(width), scratch_(scratch) {}

void triangular_products::dot_rows(const matrix& a, const matrix& b, float* triangle) const {
  for (std::size_t j = 0; j < side_; j += triangle_band) {
    const std::size_t columns = std::min(triangle_band, side_ - j);
    transpose({b.numbers + j * b.apart, columns, width_, b.apart}, scratch_);
    multiply_into_columns({a.numbers + j * a.apart, side_ - j, width_, a.apart}, scratch_, columns,
                          triangle + j * side_ + j, side_);
  }
}

void triangular_products::multiply(const float* triangle, const matrix& x, float* y,
                                   std::size_t apart) const {
  copy_columns(x, scratch_, width_);
  for (std::size_t i = 0; i < side_; i += triangle_band) {
    const std::size_t rows = std::min(triangle_band, side_ - i);
    multiply_into_columns({triangle + i * side_, rows, i + rows, side_}, scratch_, width_,
                          y + i * apart, apart);
  }
}

void triangular_products::multiply_transposed(const float* triangle, const matrix& x, float* y,
                                              std::size_t apart) const {
  float* const sums = scratch_ + side_ * width_;
  copy_columns(x, scratch_, width_);
  std::fill_n(sums, side_ * width_, 0.0F);
  for (std::size_t j = 0; j < side_; j += triangle_band) {
    const std::size_t columns = std::min(triangle_band, side_ - j);
    add_matrix_gradient({triangle + j * side_ + j, side_ - j, columns, side_},
                        scratch_ + j * width_, width_, sums + j * width_);
  }
  copy_columns({sums, side_, width_, width_}, y, apart);
}

}  // namespace starling::optimizers::kernels
