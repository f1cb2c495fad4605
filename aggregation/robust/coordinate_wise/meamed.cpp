#include "aggregation/robust/coordinate_wise/meamed.hpp"

#include <utility>

#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> meamed::decide(gathering& heard) {
  const std::size_t n = heard.size();
  auto out = heard.matrix().nearest_mean(median_ranks(n), n - heard.byzantine());
  count_nearest(heard, median_ranks(n), n - heard.byzantine());
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
