#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/state.hpp"

namespace starling::optimizers {

/// Saves or restores a vector together with its length.
template <class T>
void exchange_sized(state& s, std::vector<T>& values) {
  std::uint64_t size = values.size();
  s.exchange(size);
  if (s.reading()) {
    if (size > s.left() / sizeof(T)) return s.refuse();
    values.resize(size);
  }
  s.exchange(values);
}

/// The same for indices, which must be below `bound`.
inline void exchange_indices(state& s, std::vector<std::uint32_t>& indices, std::size_t bound) {
  exchange_sized(s, indices);
  if (std::ranges::any_of(indices, [bound](std::uint32_t index) { return index >= bound; }))
    s.refuse();
}

}  // namespace starling::optimizers
