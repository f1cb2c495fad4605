#include "aggregation/robust/coordinate_wise/phocas.hpp"

#include <utility>

#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> phocas::decide(gathering& heard) {
  const std::size_t n = heard.size();
  const std::size_t f = heard.byzantine();
  auto out = heard.matrix().nearest_mean({.first = f, .last = n - f}, n - f);
  count_nearest(heard, {.first = f, .last = n - f}, n - f);
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
