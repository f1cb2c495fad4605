#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "optimizers/core/kernels/row_products.hpp"
#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// One image at a time with zeros around its pixels, and between them where it is spread; and where
/// in it the window of each output pixel begins.
class padded_image {
 public:
  /// `margin`: zeros on the left and above. `spread`: from one pixel to the next. `kernel`,
  /// `stride`, `outputs`: of the windows.
  padded_image(const layer_shape& image, std::size_t margin, std::size_t spread, std::size_t kernel,
               std::size_t stride, const layer_shape& outputs, arena& memory)
      : image_(image), margin_(margin), spread_(spread), kernel_(kernel) {
    const std::size_t needed = (std::max(outputs.width, outputs.height) - 1) * stride + kernel;
    const std::size_t held = margin + (std::max(image.width, image.height) - 1) * spread + 1;
    side_ = std::max(needed, held);
    pixels_ = memory.take(side_ * side_ * image.channels);
    clear();
    first_.reserve(outputs.pixels());
    for (std::size_t y = 0; y < outputs.height; ++y) {
      for (std::size_t x = 0; x < outputs.width; ++x) first_.push_back(at(y * stride, x * stride));
    }
  }

  void clear() { std::fill_n(pixels_, side_ * side_ * image_.channels, 0.0F); }

  void load(const float* image) {
    const std::size_t row = image_.width * image_.channels;
    for (std::size_t y = 0; y < image_.height; ++y, image += row) {
      float* const to = at(margin_ + y * spread_, margin_);
      if (spread_ == 1) {
        std::copy_n(image, row, to);
        continue;
      }
      for (std::size_t x = 0; x < image_.width; ++x) {
        std::copy_n(image + x * image_.channels, image_.channels,
                    to + x * spread_ * image_.channels);
      }
    }
  }

  /// The reverse of `load`, for an image that is not spread.
  void store(float* image) const {
    const std::size_t row = image_.width * image_.channels;
    kernels::copy_columns({at(margin_, margin_), image_.height, row, side_ * image_.channels},
                          image, row);
  }

  /// Where each window begins, for writing.
  [[nodiscard]] std::span<float* const> corners() { return first_; }

  [[nodiscard]] kernels::windows windows() const {
    return {{first_.data(), first_.size()},
            kernel_,
            kernel_ * image_.channels,
            side_ * image_.channels};
  }

 private:
  [[nodiscard]] float* at(std::size_t y, std::size_t x) const {
    return pixels_ + (y * side_ + x) * image_.channels;
  }

  layer_shape image_;
  std::size_t margin_, spread_, kernel_;
  std::size_t side_ = 0;
  float* pixels_ = nullptr;
  std::vector<float*> first_;
};

}  // namespace starling::optimizers
