#pragma once

#include <cstddef>
#include <vector>

#include "messages/types/random.hpp"

namespace starling::aggregation {

/// `count` of the coordinates 0 … dimension - 1, all sets equally likely, in ascending order.
///
/// Cost: `count` draws, O(dimension) time and bits of memory. Requires count <= dimension.
/// Paper: Floyd's sampling, in Bentley, "A sample of brilliance", CACM 1987.
std::vector<std::size_t> drawn_coordinates(messages::random_source& random, std::size_t dimension,
                                           std::size_t count);

}  // namespace starling::aggregation
