#pragma once

#include <cstddef>
#include <vector>

namespace starling::actors {

/// The distances of a circulant graph on `size` vertices, each linked to the vertices at these
/// distances on both sides. They begin with 1 and grow geometrically, so the diameter is small.
///
/// Shape: `count` distances, ascending and below size / 2; fewer if there are not so many.
[[nodiscard]] std::vector<std::size_t> circulant_distances(std::size_t size, std::size_t count);

}  // namespace starling::actors
