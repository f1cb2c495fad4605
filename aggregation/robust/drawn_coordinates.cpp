#include "aggregation/robust/drawn_coordinates.hpp"

namespace starling::aggregation {

std::vector<std::size_t> drawn_coordinates(messages::random_source& random, std::size_t dimension,
                                           std::size_t count) {
  std::vector<bool> taken(dimension);
  for (std::size_t last = dimension - count; last < dimension; ++last) {
    const std::size_t drawn = random.below(last + 1);
    taken[taken[drawn] ? last : drawn] = true;
  }
  std::vector<std::size_t> chosen;
  chosen.reserve(count);
  for (std::size_t k = 0; k < dimension; ++k) {
    if (taken[k]) chosen.push_back(k);
  }
  return chosen;
}

}  // namespace starling::aggregation
