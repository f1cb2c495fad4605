#include "aggregation/robust/coordinate_wise/median.hpp"

#include <utility>

#include "aggregation/robust/kept_values.hpp"

namespace starling::aggregation {

messages::result<messages::combination, rule_error> median::decide(gathering& heard) {
  const std::size_t n = heard.size();
  const std::size_t f = heard.byzantine();
  const rank_range middle = median_ranks(n);
  auto out = heard.matrix().rank_mean(middle);
  if (heard.ranks_marked_changes()) out = heard.matrix().marked_rank_mean(f, n, std::move(out));
  count_ranks(heard, middle.first, middle.last);
  return heard.combined(std::move(out));
}

}  // namespace starling::aggregation
