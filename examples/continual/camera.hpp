#pragma once

#include <starling/starling.hpp>

namespace continual {

/// Replays labelled images. From a given sample on they are transposed, as if the camera had been
/// mounted differently.
class camera {
 public:
  static constexpr std::size_t side = 14;
  static constexpr std::size_t pixels = side * side;

  /// No image repeats, so the data must have enough for the run.
  camera(starling::optimizers::data_split data, std::size_t drift_at)
      : data_(std::move(data)), drift_at_(drift_at) {}

  [[nodiscard]] std::size_t samples_read() const { return samples_read_; }

  starling::optimizers::dataset read(std::size_t count) {
    starling::optimizers::dataset images;
    for (; images.size() < count; ++samples_read_) {
      append(*data_.train, samples_read_, images);
    }
    return images;
  }

  /// Returns held-out images as the camera would see them now.
  [[nodiscard]] starling::optimizers::dataset test_images() const {
    starling::optimizers::dataset images;
    for (std::size_t i = 0; i < data_.test->size(); ++i) append(*data_.test, i, images);
    return images;
  }

 private:
  void append(const starling::optimizers::dataset& source, std::size_t index,
              starling::optimizers::dataset& images) const {
    images.targets.push_back(source.targets.at(index));
    const auto image = source.input(index);
    const bool transposed = samples_read_ >= drift_at_;
    for (std::size_t i = 0; i < pixels; ++i) {
      images.inputs.push_back(image[transposed ? i % side * side + i / side : i]);
    }
  }

  starling::optimizers::data_split data_;
  std::size_t drift_at_;
  std::size_t samples_read_ = 0;
};

}  // namespace continual
