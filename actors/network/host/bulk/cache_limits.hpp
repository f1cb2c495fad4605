#pragma once

#include <cstddef>

namespace starling::actors {

/// Which tensors a connection remembers. Sender and receiver apply the same limits to the same
/// sequence of tensors, so the sender knows which chunks it can leave out. Where they differ, the
/// receiver requests what it lacks.
struct cache_limits {
  static constexpr std::size_t tensors_max = 1024;

  std::size_t bytes_max = 0;    ///< Uncompressed.
  std::size_t tensors_min = 1;  ///< The latest so many stay, whatever their size.

  [[nodiscard]] constexpr bool exceeded_by(std::size_t tensors, std::size_t bytes) const {
    return tensors > tensors_max || (tensors > tensors_min && bytes > bytes_max);
  }
};

}  // namespace starling::actors
