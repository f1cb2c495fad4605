#pragma once

#include <cstddef>

namespace starling::optimizers::kernels {

/// Squares of pixels that do not overlap; what does not fill one is left out.
struct pool {
  std::size_t side = 2;    ///< Of a square, in pixels.
  std::size_t height = 0;  ///< In squares.
  std::size_t width = 0;   ///< In squares.
  std::size_t channels = 0;
  std::size_t row = 0;  ///< Numbers from one row of pixels to the next.
};

/// The largest of each square, channel by channel.
void take_largest(const pool& all, const float* from, float* to);

/// Gives each delta to the first pixel of its square that is the largest, and the others 0.
void give_to_largest(const pool& all, const float* from, const float* largest, const float* deltas,
                     float* to);

}  // namespace starling::optimizers::kernels
