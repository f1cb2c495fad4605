#include "optimizers/core/models/picture_inputs.hpp"

#include <cmath>

namespace starling::optimizers {

picture_inputs inputs_of(std::span<const std::size_t> shape, std::size_t features) {
  constexpr std::size_t channels_max = 4;
  std::size_t numbers = 1;
  for (const std::size_t extent : shape) numbers *= extent;
  if (numbers != features) shape = {};
  if (shape.size() == 2) return {{shape[0], shape[1], 1}};
  if (shape.size() == 3 && shape[2] <= channels_max) return {{shape[0], shape[1], shape[2]}};
  if (shape.size() == 3 && shape[0] <= channels_max) {
    return {{shape[1], shape[2], shape[0]}, shape[0] > 1};
  }
  const auto side = static_cast<std::size_t>(std::lround(std::sqrt(static_cast<double>(features))));
  if (shape.size() < 2 && side > 1 && side * side == features) return {{side, side, 1}};
  return {{1, 1, features}};
}

}  // namespace starling::optimizers
