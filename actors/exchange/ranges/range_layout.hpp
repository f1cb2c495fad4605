#pragma once

#include <algorithm>
#include <cstddef>

#include "messages/types/tensor.hpp"

namespace starling::actors {

/// Parameters in a range: 1 MiB, one chunk between hosts, so both use the same hash.
inline constexpr std::size_t range_elements = messages::tensor::chunk_bytes / sizeof(float);

/// Divides an update into ranges of `range_size` parameters; the last one holds the remainder.
struct range_layout {
  std::size_t elements = 0;
  std::size_t range_size = range_elements;

  [[nodiscard]] std::size_t count() const { return (elements + range_size - 1) / range_size; }
  [[nodiscard]] std::size_t begin(std::size_t index) const { return index * range_size; }
  [[nodiscard]] std::size_t size(std::size_t index) const {
    return std::min(range_size, elements - begin(index));
  }
  /// A view of one range of `whole`, which has `elements` parameters.
  [[nodiscard]] messages::tensor of(const messages::tensor& whole, std::size_t index) const {
    return whole.slice(begin(index), size(index));
  }
};

}  // namespace starling::actors
