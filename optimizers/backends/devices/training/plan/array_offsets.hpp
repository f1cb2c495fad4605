#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace starling::optimizers::devices {

/// An array, and the first and last launch that use it.
struct array_lifetime {
  std::size_t size = 0;
  std::size_t first = 0;
  std::size_t last = 0;
};

/// Returns an offset for each, the lowest at which it overlaps no array that lives with it.
[[nodiscard]] std::vector<std::size_t> array_offsets(std::span<const array_lifetime> arrays);

}  // namespace starling::optimizers::devices
