#include "actors/core/topology/circulant.hpp"

#include <algorithm>

namespace starling::actors {
namespace {

/// The largest x with x^count <= size^exponent. Only multiplications, so all platforms agree.
std::size_t fractional_power(std::size_t size, std::size_t exponent, std::size_t count) {
  const auto is_small_enough = [&](std::size_t x) {
    double ratio = 1;
    for (std::size_t i = 0; i < count; ++i)
      ratio *= static_cast<double>(x) / static_cast<double>(i < exponent ? size : 1);
    return ratio <= 1;
  };
  std::size_t low = 1;
  for (std::size_t high = size; low < high;) {
    const auto middle = high - (high - low) / 2;
    if (is_small_enough(middle)) {
      low = middle;
    } else {
      high = middle - 1;
    }
  }
  return low;
}

}  // namespace

std::vector<std::size_t> circulant_distances(std::size_t size, std::size_t count) {
  const auto longest = (std::max<std::size_t>(size, 1) - 1) / 2;
  count = std::min(count, longest);
  std::vector<std::size_t> distances;
  for (std::size_t i = 0; i < count; ++i) {
    const auto shortest = distances.empty() ? 1 : distances.back() + 1;
    const auto leaves_room = longest - (count - 1 - i);
    distances.push_back(std::clamp(fractional_power(size, i, count), shortest, leaves_room));
  }
  return distances;
}

}  // namespace starling::actors
