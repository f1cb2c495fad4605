#include "optimizers/backends/devices/training/plan/array_offsets.hpp"

#include <algorithm>
#include <map>
#include <ranges>

namespace starling::optimizers::devices {

std::vector<std::size_t> array_offsets(std::span<const array_lifetime> arrays) {
  auto order = std::views::iota(0UZ, arrays.size()) | std::ranges::to<std::vector>();
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return arrays[i].first; });
  std::vector<std::size_t> offsets(arrays.size());
  std::map<std::size_t, array_lifetime> living;  // by offset
  for (const std::size_t i : order) {
    if (arrays[i].size == 0) continue;
    std::erase_if(living, [&](const auto& one) { return one.second.last < arrays[i].first; });
    for (const auto& [offset, other] : living) {
      if (offset >= offsets[i] + arrays[i].size) break;
      offsets[i] = offset + other.size;
    }
    living.emplace(offsets[i], arrays[i]);
  }
  return offsets;
}

}  // namespace starling::optimizers::devices
